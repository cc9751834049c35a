package io.gq.chaos.workload;

import io.gq.chaos.check.AccessCheck;
import io.gq.chaos.check.AccessCheck.Probe;
import io.gq.chaos.workload.Grants.Grant;
import io.gq.client.ClientTls;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.SecureCluster;
import io.gq.it.cluster.Topics;
import io.gq.it.load.Pace;
import io.gq.proto.v1.FetchPartition;
import io.gq.proto.v1.FetchRequest;
import io.gq.proto.v1.FetchedPartition;
import io.gq.proto.v1.ReadLevel;
import io.gq.proto.v1.TopicRef;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Grants and withdraws permissions all the time, and tries the current and the withdrawn ones on every broker. */
public final class AccessWorkload implements Workload {

    private static final String TOPIC = "guarded";
    private static final Duration INTERVAL = Duration.ofMillis(500);
    /** Metadata that goes back by a few versions revives only the latest permissions. */
    private static final int RECENT_GRANTS = 8;

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final FetchRequest FETCH = FetchRequest.newBuilder()
            .addPartitions(FetchPartition.newBuilder()
                    .setTopic(TopicRef.newBuilder().setName(TOPIC))
                    .setMaxBytes(1024))
            .setMaxBytes(1024)
            .setReadLevel(ReadLevel.READ_LEVEL_COMMITTED)
            .build();

    private final SecureCluster secure;
    private final Grants administrator;
    private final List<Grant> grants = new CopyOnWriteArrayList<>();
    private final Map<String, Long> withdrawingNs = new ConcurrentHashMap<>();
    private final Queue<Probe> probes = new ConcurrentLinkedQueue<>();
    private final Workers workers = new Workers();
    private volatile @Nullable Grant current;

    public AccessWorkload(SecureCluster secure, Pace pace, long seed) {
        this.secure = secure;
        this.administrator = new Grants(secure, TOPIC);
        List<FixtureBroker> brokers = secure.cluster().brokers();
        Topics topics = new Topics(secure.cluster());
        topics.create(TOPIC, 1, brokers.size()); // so that every broker can serve the fetch
        topics.append(TOPIC, 0, Topics.bytes("secret"));
        workers.repeat("grants", pace, INTERVAL, this::change);
        for (FixtureBroker broker : brokers) {
            SplittableRandom random = new SplittableRandom(seed + broker.node());
            BrokerPoll.start(
                    workers,
                    "access-" + broker.node(),
                    () -> connect(broker),
                    client -> probeSome(broker, client, random));
        }
    }

    /** Grants and withdraws in turn. The next step repeats a withdrawal that failed. */
    private void change(long number) {
        if (current == null) {
            administrator.grant(number).ifPresent(grant -> {
                grants.add(grant);
                current = grant;
            });
        } else {
            withdrawCurrent();
        }
    }

    private void withdrawCurrent() {
        Grant grant = current;
        if (grant != null) {
            withdrawingNs.putIfAbsent(grant.user(), System.nanoTime());
            administrator.withdraw(grant);
            current = null;
        }
    }

    private RawClient connect(FixtureBroker broker) {
        return new RawClient(
                broker.address(), ClientTls.trusting(secure.certificates().caFile()));
    }

    private void probeSome(FixtureBroker broker, RawClient client, SplittableRandom random) {
        int count = grants.size();
        if (count > 0) {
            int age = random.nextInt(random.nextBoolean() ? count : Math.min(count, RECENT_GRANTS));
            probe(broker, client, grants.get(count - 1));
            probe(broker, client, grants.get(count - 1 - age));
        }
    }

    private void probe(FixtureBroker broker, RawClient client, Grant grant) {
        long startNs = System.nanoTime();
        accepts(client, grant)
                .ifPresent(accepted ->
                        probes.add(new Probe(broker.node(), grant.user(), startNs, System.nanoTime(), accepted)));
    }

    /** Returns empty if the fetch failed for a reason other than access. */
    private static Optional<Boolean> accepts(RawClient client, Grant grant) {
        Metadata headers = new Metadata();
        headers.put(AUTHORIZATION, "Bearer " + grant.token().text());
        try {
            FetchedPartition fetched = client.broker()
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .fetch(FETCH)
                    .getPartitions(0);
            if (!fetched.hasError()) {
                return Optional.of(true);
            }
            return fetched.getError().getName().equals("UNAUTHORIZED") ? Optional.of(false) : Optional.empty();
        } catch (StatusRuntimeException e) {
            Status.Code code = e.getStatus().getCode();
            if (code == Status.Code.UNAUTHENTICATED || code == Status.Code.PERMISSION_DENIED) {
                return Optional.of(false);
            }
            throw e;
        }
    }

    @Override
    public void stop() {
        workers.stop();
    }

    @Override
    public Report finish() {
        workers.join();
        withdrawCurrent();
        secure.awaitPropagation();
        long settledNs = System.nanoTime();
        for (FixtureBroker broker : secure.cluster().brokers()) {
            try (RawClient client = connect(broker)) {
                grants.forEach(grant -> probe(broker, client, grant));
            }
        }
        List<Probe> all = List.copyOf(probes);
        long accepted = all.stream().filter(Probe::accepted).count();
        return new Report(
                AccessCheck.run(new AccessCheck.History(all, withdrawingNs, settledNs))
                        .and(workers.doubts()),
                "access: %d permissions withdrawn; %d requests accepted, %d rejected"
                        .formatted(grants.size(), accepted, all.size() - accepted),
                Stream.concat(withdrawingNs.entrySet().stream(), all.stream()).toList());
    }

    @Override
    public void close() {
        workers.close();
    }
}
