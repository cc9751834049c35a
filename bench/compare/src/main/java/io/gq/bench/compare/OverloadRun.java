package io.gq.bench.compare;

import io.gq.bench.load.Driver;
import io.gq.testing.CpuLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Overloads a running cluster through one protocol, by taking CPU away or by adding load. */
final class OverloadRun implements AutoCloseable {
    private static final int PARTITIONS = 30;
    private static final int SENDERS = 8;
    private static final int LOAD_FACTOR = 3;

    /** Not measured, because the queues are still filling. */
    private static final Duration SETTLING = Duration.ofSeconds(10);

    enum Protocol {
        GRPC(8_192),
        KAFKA(8_192),
        REST(128);

        /** Enough to saturate the brokers. */
        private final int inFlight;

        Protocol(int inFlight) {
            this.inFlight = inFlight;
        }
    }

    /**
     * The rates are records per second.
     *
     * @param allowed what the brokers' CPU allows
     * @param residentMb of the largest broker
     */
    record Result(
            double offered,
            double allowed,
            double acknowledged,
            double rejected,
            double failed,
            long slowestCheckMs,
            int failedChecks,
            long residentMb) {

        double share() {
            return acknowledged / allowed;
        }
    }

    private final GqCluster cluster;
    private final Protocol protocol;
    private final Duration time;
    private final String topic;
    private final Driver driver;
    private final List<Driver.RecordSender> senders;
    private final List<CpuLimit> limits = new ArrayList<>();

    OverloadRun(GqCluster cluster, Protocol protocol, Duration time) {
        this.cluster = cluster;
        this.protocol = protocol;
        this.time = time;
        this.topic = "overload-" + protocol;
        this.driver = protocol == Protocol.KAFKA ? cluster.connectKafka() : cluster.connect();
        driver.createTopic(topic, PARTITIONS, Servers.COUNT, Map.of());
        this.senders = Stream.generate(this::sender).limit(SENDERS).toList();
    }

    private Driver.RecordSender sender() {
        return protocol == Protocol.REST
                ? new RestSender(IntStream.rangeClosed(1, Servers.COUNT)
                        .mapToObj(node -> cluster.http(node, "/api/v1/topics/" + topic + "/records"))
                        .toList())
                : driver.sender(topic, new Driver.SenderOptions(OptionalInt.empty(), Optional.of(Duration.ZERO)));
    }

    /** Measures the CPU that each broker needs for the rate, and then gives it half. */
    Result withHalfTheCpu(double perSecond, Duration warmUp) throws InterruptedException {
        try (OfferedLoad load = OfferedLoad.atRate(senders, perSecond)) {
            load.during(warmUp);
            double[] before = cpuSeconds();
            double achieved = perSecond(load.during(time).acknowledged());
            double[] after = cpuSeconds();
            limit(broker -> (after[broker] - before[broker]) / time.toSeconds() / 2);
            return measure(load, perSecond, achieved / 2);
        }
    }

    /** Measures the rate that brokers with so many cores each can take, and then offers a multiple. */
    Result withThreeTimesTheLoad(double cores) throws InterruptedException {
        limit(broker -> cores);
        double capacity;
        try (OfferedLoad load = OfferedLoad.inFlight(senders, protocol.inFlight)) {
            load.during(SETTLING);
            capacity = perSecond(load.during(time).acknowledged());
        }
        if (capacity == 0) {
            throw new CompareFailure("brokers with " + cores + " cores acknowledged nothing; raise --cores");
        }
        try (OfferedLoad load = OfferedLoad.atRate(senders, LOAD_FACTOR * capacity)) {
            return measure(load, LOAD_FACTOR * capacity, capacity);
        }
    }

    /** Lifts the limits afterwards, so that the backlog drains quickly. */
    private Result measure(OfferedLoad load, double offered, double allowed) throws InterruptedException {
        try (OperatorProbe probe = new OperatorProbe(cluster)) {
            load.during(SETTLING);
            OfferedLoad.Counts counts = load.during(time);
            return new Result(
                    offered,
                    allowed,
                    perSecond(counts.acknowledged()),
                    perSecond(counts.rejected()),
                    perSecond(counts.failed()),
                    probe.slowestMs(),
                    probe.failures(),
                    cluster.pids().stream()
                            .mapToLong(pid -> ProcStat.status(pid, "VmRSS") / 1024)
                            .max()
                            .orElseThrow());
        } finally {
            lift();
        }
    }

    private double perSecond(long count) {
        return (double) count / time.toSeconds();
    }

    private double[] cpuSeconds() {
        return cluster.pids().stream()
                .mapToDouble(pid -> ProcStat.cpuSeconds(List.of(pid)))
                .toArray();
    }

    private void limit(IntToDoubleFunction cores) {
        List<Long> pids = cluster.pids();
        for (int broker = 0; broker < pids.size(); broker++) {
            CpuLimit limit = new CpuLimit(broker, cores.applyAsDouble(broker));
            synchronized (limits) {
                limits.add(limit);
            }
            limit.add(pids.get(broker));
        }
    }

    /** Any thread. */
    void lift() {
        synchronized (limits) {
            limits.forEach(CpuLimit::close);
            limits.clear();
        }
    }

    @Override
    public void close() {
        lift();
        senders.forEach(Driver.RecordSender::close);
        driver.deleteTopic(topic);
        driver.close();
    }
}
