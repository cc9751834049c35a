package io.gq.broker.tiering;

import io.gq.broker.metrics.BrokerMetrics;
import io.gq.core.security.Operation;
import io.gq.partition.tier.TierMetrics;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;

/** The meters of tiered storage. */
final class TierMeters implements TierMetrics {

    private final LongConsumer uploaded;
    private final LongConsumer downloaded;
    private final LongConsumer deleted;
    private final Map<Operation, LongConsumer> failures = new EnumMap<>(Operation.class);

    TierMeters(BrokerMetrics metrics) {
        uploaded = metrics.counter("gq_tier_uploaded_bytes", "Bytes uploaded to the object store", Map.of());
        downloaded = metrics.counter("gq_tier_downloaded_bytes", "Bytes read from the object store", Map.of());
        deleted = metrics.counter("gq_tier_deleted_objects", "Objects deleted from the object store", Map.of());
        for (Operation operation : Operation.values()) {
            failures.put(
                    operation,
                    metrics.counter(
                            "gq_tier_errors",
                            "Failed calls to the object store, and reads that found an object missing or corrupt",
                            Map.of("operation", operation.name().toLowerCase(Locale.ROOT))));
        }
    }

    @Override
    public void uploaded(int bytes) {
        uploaded.accept(bytes);
    }

    @Override
    public void downloaded(int bytes) {
        downloaded.accept(bytes);
    }

    @Override
    public void deleted() {
        deleted.accept(1);
    }

    @Override
    public void failed(Operation operation) {
        Objects.requireNonNull(failures.get(operation)).accept(1);
    }
}
