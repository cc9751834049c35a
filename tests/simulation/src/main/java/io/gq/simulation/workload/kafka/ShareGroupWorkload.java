package io.gq.simulation.workload.kafka;

import static io.gq.simulation.workload.client.Checks.require;
import static io.gq.simulation.workload.kafka.KafkaCalls.ADMIN;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupSettings;
import io.gq.core.TopicPartition;
import io.gq.core.queue.Leased;
import io.gq.core.service.KafkaGroupService;
import io.gq.core.service.ShareGroupService;
import io.gq.core.service.ShareGroupService.Acknowledgement;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Produced;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** Members of a share group (KIP-932). Every record is delivered, and none again after its acceptance was acknowledged. */
public final class ShareGroupWorkload implements Workload {

    private static final String NAME = "kafka-shares";
    private static final Duration WAIT = Duration.ofSeconds(2);

    private final Stage stage;
    private final TopicPartition partition = new TopicPartition(NAME, 0);
    private final Set<Long> produced = new TreeSet<>();
    private final Set<Long> delivered = new HashSet<>();
    private final Map<Long, Long> acceptedNs = new HashMap<>();
    private ShareGroupService.Partition shared;

    public ShareGroupWorkload(Stage stage) {
        this.stage = stage;
    }

    @Override
    public void prepare() {
        Router router = Router.patient(stage);
        shared = new ShareGroupService.Partition(KafkaCalls.id(Topic.create(router, NAME, 1, Map.of())), 0);
        KafkaCalls calls = new KafkaCalls(router);
        calls.configure(
                NAME, new TreeMap<>(Map.of(GroupSettings.LOCK_DURATION, "3000", GroupSettings.DELIVERY_LIMIT, "25")));
        // The first subscription creates the queue, at the end of the topic.
        Member first = new Member(calls);
        Checks.eventually(
                stage,
                () -> "the share group has its queue",
                () -> first.heartbeat() && !progress(calls).isEmpty());
    }

    @Override
    public void start() {
        stage.spawn(NAME + "-producer", () -> {
            try (Producer producer = new Producer(new Router(stage), NAME)) {
                while (stage.running()) {
                    produce(producer);
                    stage.think(Duration.ofMillis(400));
                }
            }
        });
        for (int number = 0; number < 2; number++) {
            stage.spawn(NAME + "-" + number, () -> {
                Member member = new Member(new KafkaCalls(new Router(stage)));
                while (stage.running()) {
                    member.step();
                    stage.think(Duration.ofMillis(600));
                }
            });
        }
    }

    private void produce(Producer producer) {
        Produced result = producer.send(partition, NewRecord.of("shared"));
        if (result.acknowledged()) {
            produced.add(result.offset());
        }
    }

    @Override
    public void verify() {
        Router router = Router.patient(stage);
        KafkaCalls calls = new KafkaCalls(router);
        try (Producer producer = new Producer(router, NAME)) {
            produce(producer);
        }
        Member member = new Member(calls);
        Checks.eventually(stage, () -> "the share group has no lag in " + progress(calls), () -> {
            member.step();
            return progress(calls).get(0).lag() == 0;
        });
        require(!produced.isEmpty(), "No record was acknowledged.");
        produced.removeAll(delivered);
        require(produced.isEmpty(), "The share group never delivered the offsets %s.", produced);
    }

    private static List<ShareGroupService.Progress> progress(KafkaCalls calls) {
        return calls.router()
                .retry(() -> calls.atCoordinator(
                        NAME, services -> services.groupProtocols().shares().progress(ADMIN, NAME)));
    }

    private final class Member {

        private final KafkaCalls calls;
        private final ShareGroupService.Member self = new ShareGroupService.Member(NAME, Draw.uuid(stage.random()));
        private int epoch;

        Member(KafkaCalls calls) {
            this.calls = calls;
        }

        boolean heartbeat() {
            ShareGroupService.Heartbeat heartbeat =
                    new ShareGroupService.Heartbeat(self, epoch, KafkaCalls.consumer(NAME), List.of(NAME));
            try {
                epoch = calls.atCoordinator(
                                NAME,
                                services -> services.groupProtocols().shares().heartbeat(ADMIN, heartbeat))
                        .epoch();
                return true;
            } catch (CallFailure e) {
                e.expect(ErrorCode.UNKNOWN_MEMBER, ErrorCode.STALE_MEMBER_EPOCH);
                epoch = e.temporary() ? epoch : KafkaGroupService.JOIN_EPOCH;
                return false;
            }
        }

        void step() {
            if (epoch == KafkaGroupService.JOIN_EPOCH || Draw.oneIn(stage.random(), 4)) {
                heartbeat();
            }
            try {
                List<Leased> ranges = acquire();
                if (stage.running() && Draw.oneIn(stage.random(), 15)) {
                    calls.atLeader(
                            partition,
                            services -> services.groupProtocols().shares().abandon(ADMIN, self));
                } else {
                    ranges.forEach(this::acknowledge);
                }
            } catch (CallFailure e) {
                e.expect(ErrorCode.LEASE_LOST);
            }
        }

        private List<Leased> acquire() {
            long invokeNs = stage.nanoTime();
            ShareGroupService.Fetch fetch = new ShareGroupService.Fetch(self, Set.of(shared), 10, 1 << 20, WAIT);
            List<Leased> ranges = calls.atLeader(
                    partition,
                    services -> services.groupProtocols()
                            .shares()
                            .acquire(ADMIN, fetch)
                            .thenApply(acquired -> {
                                BrokerException failure = acquired.failures().get(shared);
                                if (failure != null) {
                                    throw failure;
                                }
                                return acquired.records().getOrDefault(shared, List.of());
                            }));
            for (Leased range : ranges) {
                stage.note("acquired [" + range.from() + ", " + range.to() + ")");
                for (long offset = range.from(); offset < range.to(); offset++) {
                    require(
                            acceptedNs.getOrDefault(offset, Long.MAX_VALUE) > invokeNs,
                            "Offset %s was delivered after it was accepted.",
                            offset);
                    delivered.add(offset);
                }
            }
            return ranges;
        }

        private void acknowledge(Leased range) {
            Acknowledgement.Type type = stage.running() && Draw.oneIn(stage.random(), 4)
                    ? Draw.oneOf(stage.random(), List.of(Acknowledgement.Type.values()))
                    : Acknowledgement.Type.ACCEPT;
            List<Acknowledgement> all = List.of(new Acknowledgement(range.from(), range.to(), type));
            calls.atLeader(
                    partition, services -> services.groupProtocols().shares().acknowledge(ADMIN, self, shared, all));
            stage.note("acknowledged " + all);
            if (type == Acknowledgement.Type.ACCEPT) {
                LongStream.range(range.from(), range.to()).forEach(offset -> acceptedNs.put(offset, stage.nanoTime()));
            }
        }
    }
}
