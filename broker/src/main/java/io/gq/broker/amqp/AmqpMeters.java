package io.gq.broker.amqp;

import io.gq.amqp.model.ReplyCode;
import io.gq.amqp.net.AmqpMetrics;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metrics.BrokerMetrics;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** The metrics of a broker's AMQP listeners. */
public final class AmqpMeters implements AmqpMetrics {

    private final AtomicLong connections = new AtomicLong();
    private final LongConsumer refused;
    private final LongConsumer delivered;
    private final Map<AmqpMetrics.Publish, LongConsumer> published = new EnumMap<>(AmqpMetrics.Publish.class);
    private final Map<ReplyCode, LongConsumer> errors = new ConcurrentHashMap<>();
    private final BrokerMetrics metrics;

    public AmqpMeters(BrokerMetrics metrics, ImageHolder images, LongSupplier memoryBytes) {
        this.metrics = metrics;
        metrics.gauge("gq_amqp_connections", "Open AMQP connections", Map.of(), connections::get);
        metrics.gauge(
                "gq_amqp_exchanges",
                "Declared exchanges in the cluster",
                Map.of(),
                () -> images.image().amqp().exchangeCount());
        metrics.gauge(
                "gq_amqp_bindings",
                "Bindings in the cluster",
                Map.of(),
                () -> images.image().amqp().bindingCount());
        metrics.gauge(
                "gq_amqp_memory_queues",
                "Exclusive and auto-delete queues in the cluster",
                Map.of(),
                () -> images.image().amqp().queueCount());
        metrics.gauge(
                "gq_amqp_memory_queue_bytes",
                "Memory that this broker's exclusive and auto-delete queues hold",
                Map.of(),
                memoryBytes::getAsLong);
        refused = metrics.counter(
                "gq_amqp_connections_refused",
                "AMQP connections that were rejected at a limit, or during the start",
                Map.of());
        delivered = metrics.counter("gq_amqp_delivered", "Messages sent to AMQP consumers", Map.of());
        for (AmqpMetrics.Publish outcome : AmqpMetrics.Publish.values()) {
            published.put(
                    outcome,
                    metrics.counter(
                            "gq_amqp_published",
                            "Messages that AMQP clients have published",
                            Map.of("outcome", outcome.name().toLowerCase(Locale.ROOT))));
        }
        var unused = errors(ReplyCode.NOT_FOUND); // so that the metric exists before the first error
    }

    @Override
    public void connectionOpened() {
        connections.incrementAndGet();
    }

    @Override
    public void connectionClosed() {
        connections.decrementAndGet();
    }

    @Override
    public void connectionRefused() {
        refused.accept(1);
    }

    @Override
    public void published(AmqpMetrics.Publish outcome) {
        Objects.requireNonNull(published.get(outcome)).accept(1);
    }

    @Override
    public void delivered() {
        delivered.accept(1);
    }

    @Override
    public void failed(ReplyCode code) {
        errors(code).accept(1);
    }

    private LongConsumer errors(ReplyCode code) {
        return errors.computeIfAbsent(
                code,
                same -> metrics.counter(
                        "gq_amqp_errors",
                        "AMQP channels and connections that the broker closed",
                        Map.of("code", code.name())));
    }
}
