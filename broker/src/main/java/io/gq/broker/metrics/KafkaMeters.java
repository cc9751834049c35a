package io.gq.broker.metrics;

import io.gq.broker.grpc.FrontDoorMetrics;
import io.gq.core.ErrorCode;
import io.gq.kafka.api.KafkaMetrics;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** The Kafka listener's meters. Produced and fetched bytes, latencies and rejections are added to those of gRPC. */
public final class KafkaMeters implements KafkaMetrics {
    private final BrokerMetrics metrics;
    private final FrontDoorMetrics shared;
    private final AtomicInteger connections = new AtomicInteger();
    private final LongConsumer invalidRequests;
    private final AtomicLong sessionBytes = new AtomicLong();
    private final LongConsumer declinedSessions;
    private final LongConsumer sendfileBytes;
    private final LongConsumer slowSendfiles;
    private final String rack;
    private final LongConsumer sameRackBytes;
    private final LongConsumer otherRackBytes;
    private final LongConsumer unknownRackBytes;
    private final Map<String, LongConsumer> requests = new ConcurrentHashMap<>();

    /** @param rack this broker's; empty if it has none */
    public KafkaMeters(BrokerMetrics metrics, String rack) {
        this.metrics = metrics;
        this.rack = rack;
        sameRackBytes = fetchCounter("same");
        otherRackBytes = fetchCounter("other");
        unknownRackBytes = fetchCounter("unknown");
        shared = metrics.frontDoor();
        metrics.gauge("gq_kafka_connections", "Open connections of Kafka clients", Map.of(), connections::get);
        invalidRequests = metrics.counter(
                "gq_kafka_invalid_requests",
                "Kafka connections closed because of a malformed, oversized or unsupported request",
                Map.of());
        metrics.gauge(
                "gq_kafka_fetch_session_bytes",
                "Estimated memory of the fetch sessions of Kafka consumers",
                Map.of(),
                sessionBytes::get);
        declinedSessions = metrics.counter(
                "gq_kafka_fetch_sessions_declined",
                "Fetch requests whose session was declined or closed because of fetch.session_bytes_max",
                Map.of());
        sendfileBytes = metrics.counter(
                "gq_kafka_sendfile_bytes", "Bytes of record batches sent to Kafka consumers with sendfile", Map.of());
        slowSendfiles = metrics.counter(
                "gq_kafka_sendfile_slow_calls",
                "Calls of sendfile that took 50 ms or longer, after which fetches avoid it for 10 s",
                Map.of());
        List.of("Produce", "Fetch").forEach(api -> requests.put(api, requestTimer(api)));
    }

    private LongConsumer fetchCounter(String match) {
        return metrics.counter(
                "gq_kafka_fetch_bytes",
                "Bytes of record batches sent to Kafka consumers, by whether they are in this broker's rack: same, other or unknown",
                Map.of("client_rack", match));
    }

    private LongConsumer requestTimer(String api) {
        return metrics.timer(
                "gq_kafka_request",
                "Latency of Kafka requests by API, including long polls and rebalances",
                Map.of("api", api));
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
        shared.connectionRefused();
    }

    @Override
    public void invalidRequest() {
        invalidRequests.accept(1);
    }

    @Override
    public void requestDone(String api, long nanos) {
        requests.computeIfAbsent(api, this::requestTimer).accept(nanos);
    }

    @Override
    public void produceReceived(int bytes) {
        shared.produceReceived(bytes);
    }

    @Override
    public void produceDone(long nanos) {
        shared.produceDone(nanos);
    }

    @Override
    public void producePaused() {
        shared.producePaused();
    }

    @Override
    public void fetchDone(String clientRack, long bytes, long nanos) {
        shared.fetchDone(bytes, nanos);
        if (rack.isEmpty() || clientRack.isEmpty()) {
            unknownRackBytes.accept(bytes);
        } else {
            (rack.equals(clientRack) ? sameRackBytes : otherRackBytes).accept(bytes);
        }
    }

    @Override
    public void fetchSessionsGrew(long bytes) {
        sessionBytes.addAndGet(bytes);
    }

    @Override
    public void sentFromFile(long bytes) {
        sendfileBytes.accept(bytes);
    }

    @Override
    public void sendfileSlow() {
        slowSendfiles.accept(1);
    }

    @Override
    public void fetchSessionDeclined() {
        declinedSessions.accept(1);
    }

    @Override
    public void refused(ErrorCode code) {
        shared.refused(code);
    }
}
