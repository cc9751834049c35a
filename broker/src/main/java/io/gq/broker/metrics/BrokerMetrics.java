package io.gq.broker.metrics;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.grpc.FrontDoorMetrics;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Everything the node counts, in the Prometheus text format. Components count through interfaces of their own or through the three
 * kinds of meter given out here, so that nobody else knows the library. Names begin with {@code gq_}; units stand in the name.
 */
public final class BrokerMetrics implements AutoCloseable {

    private static final Duration[] BUCKETS = {
        Duration.ofMillis(1),
        Duration.ofMillis(2),
        Duration.ofMillis(5),
        Duration.ofMillis(10),
        Duration.ofMillis(25),
        Duration.ofMillis(50),
        Duration.ofMillis(100),
        Duration.ofMillis(250),
        Duration.ofMillis(500),
        Duration.ofSeconds(1),
        Duration.ofSeconds(5),
        Duration.ofSeconds(30)
    };

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics garbageCollection = new JvmGcMetrics();
    private final FrontDoorMeters frontDoor;
    private final List<Runnable> beforeScrape = new CopyOnWriteArrayList<>();

    /** The metrics of a node, labelled as its settings say. */
    public static BrokerMetrics create(BrokerConfig config) {
        return new BrokerMetrics(config.clusterName(), config.nodeId().value());
    }

    /**
     * @param clusterName label of every meter; none where empty
     * @param nodeId label of every meter
     */
    BrokerMetrics(String clusterName, int nodeId) {
        registry.config().commonTags("node", Integer.toString(nodeId));
        if (!clusterName.isEmpty()) {
            registry.config().commonTags("cluster", clusterName);
        }
        new ClassLoaderMetrics().bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        garbageCollection.bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        frontDoor = new FrontDoorMeters(this);
    }

    /** What the gRPC front door counts. */
    public FrontDoorMetrics frontDoor() {
        return frontDoor;
    }

    /** Returns the counter that every protocol adds to, for consumers and for workers. */
    public LongConsumer fetchBytes() {
        return counter("gq_fetch_bytes", "Bytes of records sent to consumers and workers", Map.of());
    }

    /** Bytes of record batches received so far: the counter {@code gq_produce_bytes}. */
    public long produceBytes() {
        return frontDoor.produceBytes();
    }

    /**
     * A counter that only grows.
     *
     * @param name e.g. {@code gq_produce_bytes}; {@code _total} is added
     * @return adds to it; for any thread
     */
    public LongConsumer counter(String name, String help, Map<String, String> labels) {
        Counter counter =
                Counter.builder(name).description(help).tags(tags(labels)).register(registry);
        return counter::increment;
    }

    /** A counter that its component keeps itself. It is read at each scrape and must not block. */
    public void counter(String name, String help, Map<String, String> labels, DoubleSupplier total) {
        // The library holds the observed object weakly, so observe the registry and let the function hold the supplier.
        FunctionCounter.builder(name, registry, unused -> total.getAsDouble())
                .description(help)
                .tags(tags(labels))
                .register(registry);
    }

    /** A value that is asked for when somebody looks. It must not wait. */
    public void gauge(String name, String help, Map<String, String> labels, DoubleSupplier value) {
        Gauge.builder(name, value::getAsDouble)
                .description(help)
                .tags(tags(labels))
                .strongReference(true)
                .register(registry);
    }

    /** One of many values of a gauge. */
    public record Labelled(Map<String, String> labels, double value) {}

    /** Values that come and go, asked for at each scrape. It must not wait. */
    public void gauges(String name, String help, Supplier<List<Labelled>> values) {
        MultiGauge gauge = MultiGauge.builder(name).description(help).register(registry);
        beforeScrape.add(() -> gauge.register(
                values.get().stream()
                        .map(value -> MultiGauge.Row.of(tags(value.labels()), value.value()))
                        .toList(),
                true));
    }

    /**
     * Counters that come and go.
     *
     * @param increments called at each scrape for the growth since the previous one; a series that it omits is removed
     */
    public void counters(String name, String help, Supplier<List<Labelled>> increments) {
        Set<Counter> exported = new HashSet<>();
        beforeScrape.add(() -> {
            Set<Counter> gone = new HashSet<>(exported);
            exported.clear();
            for (Labelled increment : increments.get()) {
                Counter counter = Counter.builder(name)
                        .description(help)
                        .tags(tags(increment.labels()))
                        .register(registry);
                counter.increment(increment.value());
                exported.add(counter);
                gone.remove(counter);
            }
            gone.forEach(registry::remove);
        });
    }

    /**
     * Durations, as a histogram from 1 ms to 30 s.
     *
     * @param name without a unit; {@code _seconds} is added
     * @return takes nanoseconds; for any thread
     */
    public LongConsumer timer(String name, String help, Map<String, String> labels) {
        Timer timer = Timer.builder(name)
                .description(help)
                .tags(tags(labels))
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
        return nanos -> timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** The sum of the counters or gauges with a name, over all labels; 0 if there are none. */
    public double total(String name) {
        return registry.find(name).meters().stream()
                .mapToDouble(meter -> meter.measure().iterator().next().getValue())
                .sum();
    }

    /** All of it, in the Prometheus text format. */
    public synchronized String scrape() {
        beforeScrape.forEach(Runnable::run);
        return registry.scrape();
    }

    @Override
    public void close() {
        garbageCollection.close();
        registry.close();
    }

    private static Tags tags(Map<String, String> labels) {
        Tags tags = Tags.empty();
        for (Map.Entry<String, String> label : labels.entrySet()) {
            tags = tags.and(label.getKey(), label.getValue());
        }
        return tags;
    }
}
