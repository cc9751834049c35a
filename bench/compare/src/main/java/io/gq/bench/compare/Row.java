package io.gq.bench.compare;

import io.gq.bench.compare.Trial.Shape;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;

/**
 * One line of the table: a figure of two trials.
 *
 * @param work its name
 * @param group a name for several rows that read the same load; {@code --only} knows both
 * @param quick a part of {@code --quick}
 * @param lowerIsBetter latency; the ratio is then the peer's over gq's, so that more is better in every row
 * @param target the least ratio wanted; empty: none
 * @param limit what gq's figure has to stay at or below; empty: none
 * @param floor what gives the same figure on the {@link FloorCluster}; only for small records
 */
record Row(
        String work,
        String group,
        boolean quick,
        String unit,
        boolean lowerIsBetter,
        OptionalDouble target,
        OptionalDouble limit,
        Trial gq,
        Trial peer,
        Optional<Trial> floor,
        ToDoubleFunction<Measured> figure) {

    private static final Map<String, String> NONE = Map.of();
    private static final Map<String, String> REPLICATED = Map.of("durability", "replicated");
    private static final Map<String, String> FLUSH = Map.of("flush.messages", "1");

    private static final Trial GQ_64K = new Trial(Shape.PRODUCE_1K_64K, NONE);
    private static final Trial LATENCY = new Trial(Shape.LATENCY_1000, NONE);

    private static final Trial CONSUME = new Trial(Shape.CONSUME_1K, NONE);
    private static final Trial CONSUME_KAFKA = new Trial(Shape.CONSUME_1K, NONE, Trial.PARTITIONS, true);
    private static final Optional<Trial> FLOOR_LATENCY = Optional.of(new Trial(Shape.PUBLISH_1000, NONE));

    /** The table. */
    static final List<Row> ALL = List.of(
            throughput("produce-1k-64k", true, 1.3, GQ_64K, GQ_64K),
            throughput("produce-1k-64k-flush", true, 2.5, GQ_64K, new Trial(Shape.PRODUCE_1K_64K, FLUSH)),
            throughput("produce-1k-64k-replicated", false, 1.3, new Trial(Shape.PRODUCE_1K_64K, REPLICATED), GQ_64K),
            more("cpu-1k-64k", true, "MB/broker-CPU-s", 1.0, GQ_64K, GQ_64K, Measured::megabytesPerBrokerCpuSecond),
            rate("produce-100b-default", false, 1.5, Shape.PRODUCE_100B_DEFAULT),
            rate("produce-1k-default", true, 1.5, Shape.PRODUCE_1K_DEFAULT),
            manyProducers("many-producers", true, 1.5, Trial.PARTITIONS, false),
            manyProducers("many-producers-30", false, 1.5, 30, false),
            manyProducers("many-producers-kafka", false, 1.1, Trial.PARTITIONS, true),
            manyProducers("many-producers-kafka-30", false, 1.1, 30, true),
            latency(
                    "publish-p50",
                    1.3,
                    OptionalDouble.of(3),
                    FLOOR_LATENCY,
                    m -> m.publish().p50()),
            latency(
                    "publish-p99",
                    1.0,
                    OptionalDouble.empty(),
                    FLOOR_LATENCY,
                    m -> m.publish().p99()),
            latency(
                    "e2e-p50",
                    1.0,
                    OptionalDouble.of(3),
                    Optional.empty(),
                    m -> m.endToEnd().p50()),
            latency(
                    "e2e-p99",
                    1.0,
                    OptionalDouble.empty(),
                    Optional.empty(),
                    m -> m.endToEnd().p99()),
            new Row(
                    "latency-1000-cpu",
                    "latency-1000",
                    true,
                    "cores",
                    true,
                    OptionalDouble.empty(),
                    OptionalDouble.empty(),
                    LATENCY,
                    LATENCY,
                    FLOOR_LATENCY,
                    Measured::brokerCores),
            throughput("consume-1k", true, 1.0, CONSUME, CONSUME),
            more(
                    "cpu-consume-1k",
                    true,
                    "MB/broker-CPU-s",
                    1.0,
                    CONSUME,
                    CONSUME,
                    Measured::megabytesPerBrokerCpuSecond),
            throughput("consume-1k-kafka", false, 1.0, CONSUME_KAFKA, CONSUME),
            more(
                    "cpu-consume-1k-kafka",
                    false,
                    "MB/broker-CPU-s",
                    1.0,
                    CONSUME_KAFKA,
                    CONSUME,
                    Measured::megabytesPerBrokerCpuSecond));

    private static Row manyProducers(String work, boolean quick, double target, int partitions, boolean kafkaClient) {
        return new Row(
                work,
                work,
                quick,
                "records/s",
                false,
                OptionalDouble.of(target),
                OptionalDouble.empty(),
                new Trial(Shape.MANY_PRODUCERS, NONE, partitions, kafkaClient),
                new Trial(Shape.MANY_PRODUCERS, NONE, partitions, false),
                Optional.of(new Trial(Shape.MANY_PRODUCERS, NONE)),
                Measured::recordsPerSecond);
    }

    private static Row throughput(String work, boolean quick, double target, Trial gq, Trial peer) {
        return more(work, quick, "MB/s", target, gq, peer, Measured::megabytesPerSecond);
    }

    private static Row rate(String work, boolean quick, double target, Shape shape) {
        Trial trial = new Trial(shape, NONE);
        return more(work, quick, "records/s", target, trial, trial, Measured::recordsPerSecond);
    }

    private static Row more(
            String work,
            boolean quick,
            String unit,
            double target,
            Trial gq,
            Trial peer,
            ToDoubleFunction<Measured> figure) {
        return new Row(
                work,
                work,
                quick,
                unit,
                false,
                OptionalDouble.of(target),
                OptionalDouble.empty(),
                gq,
                peer,
                Optional.empty(),
                figure);
    }

    private static Row latency(
            String what,
            double target,
            OptionalDouble limit,
            Optional<Trial> floor,
            ToDoubleFunction<Measured> figure) {
        String group = "latency-1000";
        return new Row(
                group + "-" + what,
                group,
                true,
                "ms",
                true,
                OptionalDouble.of(target),
                limit,
                LATENCY,
                LATENCY,
                floor,
                figure);
    }

    boolean named(String name) {
        return work.equals(name) || group.equals(name);
    }
}
