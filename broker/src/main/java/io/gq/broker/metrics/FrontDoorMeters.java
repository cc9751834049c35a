package io.gq.broker.metrics;

import io.gq.broker.grpc.FrontDoorMetrics;
import io.gq.core.ErrorCode;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;

/** The front door's counters as meters. */
final class FrontDoorMeters implements FrontDoorMetrics {

    private final AtomicInteger connections = new AtomicInteger();
    private final LongConsumer connectionsRefused;
    private final LongConsumer produceBatches;
    private final LongConsumer produceBytes;
    private final LongAdder produceBytesTotal = new LongAdder();
    private final LongConsumer producePauses;
    private final LongConsumer produceTime;
    private final LongConsumer fetchBytes;
    private final LongConsumer fetchTime;
    private final Map<ErrorCode, LongConsumer> refused = new EnumMap<>(ErrorCode.class);

    FrontDoorMeters(BrokerMetrics metrics) {
        metrics.gauge("gq_connections", "Open gRPC connections", Map.of(), connections::get);
        connectionsRefused = metrics.counter(
                "gq_connections_refused", "Connections rejected because server.connections_max was reached", Map.of());
        produceBatches = metrics.counter("gq_produce_batches", "Record batches received from producers", Map.of());
        produceBytes = metrics.counter("gq_produce_bytes", "Bytes of record batches received from producers", Map.of());
        producePauses = metrics.counter(
                "gq_produce_pauses",
                "Times a produce stream was paused because a limit on in-flight bytes was reached",
                Map.of());
        produceTime =
                metrics.timer("gq_produce", "Produce latency, from the arrival of a batch to its commit", Map.of());
        fetchBytes = metrics.fetchBytes();
        fetchTime = metrics.timer("gq_fetch", "Fetch latency, including the time spent in a long poll", Map.of());
        for (ErrorCode code : ErrorCode.values()) {
            refused.put(
                    code,
                    metrics.counter(
                            "gq_refused",
                            "Requests, or parts of requests, that were rejected, by error code",
                            Map.of("code", code.name())));
        }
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
        connectionsRefused.accept(1);
    }

    @Override
    public void produceReceived(int bytes) {
        produceBatches.accept(1);
        produceBytes.accept(bytes);
        produceBytesTotal.add(bytes);
    }

    long produceBytes() {
        return produceBytesTotal.sum();
    }

    @Override
    public void produceDone(long nanos) {
        produceTime.accept(nanos);
    }

    @Override
    public void producePaused() {
        producePauses.accept(1);
    }

    @Override
    public void fetchDone(long bytes, long nanos) {
        fetchBytes.accept(bytes);
        fetchTime.accept(nanos);
    }

    @Override
    public void refused(ErrorCode code) {
        LongConsumer counter = refused.get(code);
        if (counter != null) {
            counter.accept(1);
        }
    }
}
