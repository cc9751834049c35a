package io.gq.broker.transactions;

import io.gq.broker.metrics.BrokerMetrics;
import io.gq.core.BrokerException;
import io.gq.core.service.TransactionService.Description;
import io.gq.core.service.TransactionService.State;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The transactions in progress, which hold back read-committed consumers and queues. */
final class TransactionMeters {

    private TransactionMeters() {}

    /** @param coordinated the transactional ids that this broker coordinates */
    public static void register(BrokerMetrics metrics, InstantSource clock, Supplier<List<Description>> coordinated) {
        metrics.gauge(
                "gq_transactions_open",
                "Undecided transactions coordinated by this broker",
                Map.of(),
                measure(
                        coordinated,
                        all -> all.stream()
                                .filter(each -> each.state() == State.OPEN)
                                .mapToDouble(each -> 1)
                                .sum()));
        metrics.gauge(
                "gq_transactions_completing",
                "Transactions coordinated by this broker whose commit or abort has not reached every partition",
                Map.of(),
                measure(
                        coordinated,
                        all -> all.stream()
                                .filter(each -> each.state() == State.COMMITTING || each.state() == State.ABORTING)
                                .mapToDouble(each -> 1)
                                .sum()));
        metrics.gauge(
                "gq_transaction_oldest_age_seconds",
                "Age of the oldest open or completing transaction coordinated by this broker; 0 if there is none",
                Map.of(),
                measure(
                        coordinated,
                        all -> all.stream()
                                .filter(each -> each.startTimeMs() >= 0)
                                .mapToDouble(each -> Math.max(0, clock.millis() - each.startTimeMs()) / 1000.0)
                                .max()
                                .orElse(0)));
    }

    /** The value is unknown while a shard is loading after an election. */
    private static DoubleSupplier measure(
            Supplier<List<Description>> coordinated, ToDoubleFunction<List<Description>> value) {
        return () -> {
            try {
                return value.applyAsDouble(coordinated.get());
            } catch (BrokerException e) {
                return Double.NaN;
            }
        };
    }
}
