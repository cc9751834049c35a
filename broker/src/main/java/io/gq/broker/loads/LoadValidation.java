package io.gq.broker.loads;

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
import io.gq.core.route.Route;
import io.gq.core.security.Tenant;
import io.gq.core.service.LoadService.Accepted;
import io.gq.core.service.LoadService.Planned;
import io.gq.core.service.LoadService.Validated;
import io.gq.proto.v1.ChangeRoute;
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

    List<Validated> run(List<Accepted> earlier, List<Planned> topics) {
        assume(earlier);
        List<Validated> results = new ArrayList<>();
        for (Planned planned : topics) {
            String name = planned.topic().name();
            try {
                results.add(new Validated(name, env.topics().describe(rehearse(planned)), null));
            } catch (BrokerException e) {
                results.add(new Validated(name, null, e));
            }
        }
        return results;
    }

    /** Adds the topics in one step and without checks, so that the work grows only with their number. */
    private void assume(List<Accepted> earlier) {
        ClusterImageDelta next = image.change(0);
        Set<String> names = new HashSet<>();
        for (Accepted topic : earlier) {
            if (!names.add(topic.name())) {
                throw new BrokerException(
                        ErrorCode.INVALID_REQUEST, "Topic '" + topic.name() + "' is listed more than once.");
            }
            next.topic(assumed(topic));
            topic.routes().forEach(next::route);
            for (Accepted.Partition partition : topic.partitions()) {
                image.security()
                        .tenantOf(topic.name())
                        .ifPresent(tenant -> added.byTenant().merge(tenant.name(), partition.bytes(), Long::sum));
                partition.replicas().forEach(node -> added.byBroker().merge(node, partition.bytes(), Long::sum));
            }
        }
        image = next.build();
    }

    private TopicImage assumed(Accepted accepted) {
        String name = accepted.name();
        TopicImage topic = image.topic(name)
                .orElseGet(() -> new TopicImage(new TopicId(placeholder(name)), name, 0, Map.of(), List.of()));
        List<PartitionImage> partitions = new ArrayList<>(topic.partitions());
        for (int i = partitions.size(); i < accepted.partitions().size(); i++) {
            partitions.add(new PartitionImage(
                    i,
                    new GroupId(placeholder(name + "/" + i)),
                    List.of(),
                    Assignment.initial(accepted.partitions().get(i).replicas())));
        }
        return topic.withPartitions(partitions);
    }

    private static UUID placeholder(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }

    /** A rejected topic leaves nothing behind that would count against the next one. */
    private TopicImage rehearse(Planned planned) {
        ClusterImage next = env.topics().previewLoad(image, planned);
        TopicImage topic = next.topic(planned.topic().name()).orElseThrow();
        if (planned.hasRecords()) {
            env.tenants().checkRoom(topic.name());
        }
        Added nextAdded = store(topic, planned.restored().partitionBytes());
        List<QueueImage> queues = planned.restored().queues().stream()
                .map(queue -> PartitionLoadService.restored(image, queue, topic.id()))
                .toList();
        if (!queues.isEmpty()) {
            ClusterImage loading = planned.exists()
                    ? next
                    : next.change(0).topic(topic.withSource("validation", true)).build();
            next = env.proposals().openTopic(loading, topic.id(), queues).preview();
        }
        for (Route route : planned.restored().routes()) {
            next = withRoute(next, route);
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
                charge(next, topic.partitions().get(partition).replicas(), bytes);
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
