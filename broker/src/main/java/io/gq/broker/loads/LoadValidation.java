package io.gq.broker.loads;

import io.gq.broker.grpc.Requests;
import io.gq.broker.grpc.Responses;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.image.Assignment;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImageDelta;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.QueueImage;
import io.gq.controller.image.RouteWire;
import io.gq.controller.image.TopicImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.TopicName;
import io.gq.core.route.Route;
import io.gq.core.security.Tenant;
import io.gq.proto.v1.ChangeRoute;
import io.gq.proto.v1.RouteRecord;
import io.gq.proto.v1.ValidateLoadRequest;
import io.gq.proto.v1.ValidateLoadRequest.Accepted;
import io.gq.proto.v1.ValidateLoadResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Rehearses a load on a private copy of the metadata. It builds the same commands as the load, each on the result of the previous one, so
 * it also finds the limits that only the topics together exceed. Used once.
 */
final class LoadValidation {

    private final PartitionLoadService.Environment env;
    private final Map<NodeId, Long> roomBytes;
    private ClusterImage image;
    private Added added = new Added(new HashMap<>(), new HashMap<>());

    /** The bytes of the accepted topics. */
    private record Added(Map<String, Long> byTenant, Map<NodeId, Long> byBroker) {}

    LoadValidation(PartitionLoadService.Environment env, ClusterImage image) {
        this.env = env;
        this.roomBytes = env.roomBytes().get();
        this.image = image;
    }

    /** Rejects a malformed request as a whole, before it is authorized. {@link #run} relies on this. */
    static ValidateLoadRequest checkWellFormed(ValidateLoadRequest request) {
        for (Accepted topic : request.getEarlierList()) {
            TopicName.check(topic.getName());
            for (Accepted.Partition partition : topic.getPartitionsList()) {
                List<Integer> replicas = partition.getReplicasList();
                if (replicas.isEmpty()
                        || replicas.stream().filter(id -> id > 0).distinct().count() < replicas.size()) {
                    throw Requests.invalid("replicas", replicas, "distinct node ids");
                }
            }
            topic.getRoutesList().forEach(RouteWire::fromRecord);
        }
        request.getTopicsList()
                .forEach(topic -> topic.getRestored().getRoutesList().forEach(RouteWire::fromRecord));
        return request;
    }

    ValidateLoadResponse run(ValidateLoadRequest request) {
        assume(request.getEarlierList());
        ValidateLoadResponse.Builder response = ValidateLoadResponse.newBuilder();
        for (ValidateLoadRequest.Topic planned : request.getTopicsList()) {
            try {
                response.addTopics(Responses.topic(env.topics().describe(rehearse(planned))));
            } catch (BrokerException e) {
                response.addTopicsBuilder().setName(planned.getName()).setError(ErrorMapping.toProto(e));
            }
        }
        return response.build();
    }

    /** Adds the topics in one step and without checks, so that the work grows only with their number. */
    private void assume(List<Accepted> earlier) {
        ClusterImageDelta next = image.change(0);
        Set<String> names = new HashSet<>();
        for (Accepted topic : earlier) {
            if (!names.add(topic.getName())) {
                throw new BrokerException(
                        ErrorCode.INVALID_REQUEST, "Topic '" + topic.getName() + "' is listed more than once.");
            }
            next.topic(assumed(topic));
            topic.getRoutesList().forEach(route -> next.route(RouteWire.fromRecord(route)));
            for (Accepted.Partition partition : topic.getPartitionsList()) {
                image.security()
                        .tenantOf(topic.getName())
                        .ifPresent(tenant -> added.byTenant().merge(tenant.name(), partition.getBytes(), Long::sum));
                if (!topic.getTiered()) {
                    replicas(partition).forEach(node -> added.byBroker().merge(node, partition.getBytes(), Long::sum));
                }
            }
        }
        image = next.build();
    }

    private TopicImage assumed(Accepted accepted) {
        String name = accepted.getName();
        TopicImage topic = image.topic(name)
                .orElseGet(() -> new TopicImage(new TopicId(placeholder(name)), name, 0, Map.of(), List.of()));
        List<PartitionImage> partitions = new ArrayList<>(topic.partitions());
        for (int i = partitions.size(); i < accepted.getPartitionsCount(); i++) {
            partitions.add(new PartitionImage(
                    i,
                    new GroupId(placeholder(name + "/" + i)),
                    List.of(),
                    Assignment.initial(replicas(accepted.getPartitions(i)))));
        }
        return topic.withPartitions(partitions);
    }

    /** Such a topic is evicted while it is loaded, so it may be larger than the disks. */
    private boolean isTiered(TopicImage topic) {
        return env.proposals().configInForce(topic).tiering().enabled();
    }

    private static List<NodeId> replicas(Accepted.Partition partition) {
        return partition.getReplicasList().stream().map(NodeId::new).toList();
    }

    private static UUID placeholder(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }

    /** A rejected topic leaves nothing behind that would count against the next one. */
    private TopicImage rehearse(ValidateLoadRequest.Topic planned) {
        ClusterImage next = env.topics().previewLoad(image, planned);
        TopicImage topic = next.topic(planned.getName()).orElseThrow();
        if (planned.getHasRecords()) {
            env.tenants().checkRoom(topic.name());
        }
        Added nextAdded = store(topic, planned.getRestored().getPartitionBytesList());
        List<QueueImage> queues = planned.getRestored().getQueuesList().stream()
                .map(queue -> PartitionLoadService.restored(image, queue, topic.id()))
                .toList();
        if (!queues.isEmpty()) {
            ClusterImage loading = planned.getExists()
                    ? next
                    : next.change(0).topic(topic.withSource("validation", true)).build();
            next = env.proposals().openTopic(loading, topic.id(), queues).preview();
        }
        for (RouteRecord route : planned.getRestored().getRoutesList()) {
            next = withRoute(next, RouteWire.fromRecord(route));
        }
        image = next;
        added = nextAdded;
        return topic;
    }

    private Added store(TopicImage topic, List<Long> partitionBytes) {
        Added next = new Added(new HashMap<>(added.byTenant()), new HashMap<>(added.byBroker()));
        for (int partition = 0; partition < Math.min(topic.partitions().size(), partitionBytes.size()); partition++) {
            long bytes = partitionBytes.get(partition);
            if (bytes > 0) {
                image.security().tenantOf(topic.name()).ifPresent(tenant -> charge(next, tenant, bytes));
                if (!isTiered(topic)) {
                    charge(next, topic.partitions().get(partition).replicas(), bytes);
                }
            }
        }
        return next;
    }

    private void charge(Added sums, Tenant tenant, long bytes) {
        long stored = env.tenants().usage(tenant).bytes();
        long sum = sums.byTenant().merge(tenant.name(), bytes, Long::sum);
        if (tenant.bytesMax() > 0 && stored + sum > tenant.bytesMax()) {
            throw new BrokerException(
                    ErrorCode.TENANT_LIMIT_EXCEEDED,
                    "Tenant '" + tenant.name() + "' stores " + stored + " of at most " + tenant.bytesMax()
                            + " bytes, and the topics would add " + sum + ".");
        }
    }

    /** A partition accepts records while a majority of its replicas has room. */
    private void charge(Added sums, List<NodeId> replicas, long bytes) {
        List<NodeId> full = new ArrayList<>();
        for (NodeId node : replicas) {
            if (sums.byBroker().merge(node, bytes, Long::sum) > roomBytes.getOrDefault(node, Long.MAX_VALUE)) {
                full.add(node);
            }
        }
        if (2 * full.size() >= replicas.size()) {
            NodeId node = full.get(0);
            throw new BrokerException(
                    ErrorCode.DISK_FULL,
                    "Broker " + node + " has " + roomBytes.get(node)
                            + " bytes free above storage.disk_reserve_bytes, and the topics would add "
                            + sums.byBroker().get(node) + ".");
        }
    }

    private ClusterImage withRoute(ClusterImage before, Route route) {
        if (before.route(route.name())
                .filter(present -> present.id().equals(route.id()))
                .isPresent()) {
            return before;
        }
        ChangeRoute change = ChangeRoute.newBuilder()
                .setCreate(RouteWire.toRecord(route.withoutFormerDestinations(topic -> true)))
                .build();
        return env.proposals().changeRoute(before, change).preview();
    }
}
