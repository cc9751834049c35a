package io.gq.simulation.workload.client;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.ReadLevel;
import io.gq.proto.v1.TransactionIsolation;
import io.gq.testing.history.HistoryRecorder;
import io.gq.testing.history.LogDump;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The committed records of a partition within {@code [startOffset, endOffset)}, as one complete read found them.
 *
 * @param source {@link LogDump#FINAL}, or the name of a replica
 */
public record Log(
        String source, TopicPartition partition, long startOffset, long endOffset, List<StoredRecord> records) {

    private static final Duration WAIT = Duration.ofMillis(500);

    /** Reads up to the last stable offset, including everything that was acknowledged before the call. */
    public static Log read(Router router, TopicPartition partition) {
        LogReader reader = linearizable(router, partition);
        long startOffset = reader.startOffset();
        long endOffset = reader.endOffset();
        reader.seek(startOffset);
        List<StoredRecord> records =
                router.retry(() -> readTo(reader.seek(startOffset), endOffset, () -> reader.poll(WAIT)));
        return new Log(LogDump.FINAL, partition, startOffset, endOffset, records);
    }

    /** A {@code read_committed} reader that sees everything that was acknowledged before each call. */
    public static LogReader linearizable(Router router, TopicPartition partition) {
        return new LogReader(
                router,
                partition,
                ReadLevel.READ_LEVEL_LINEARIZABLE,
                TransactionIsolation.TRANSACTION_ISOLATION_READ_COMMITTED);
    }

    /** Reads the same range from each replica, which therefore has to catch up. */
    public List<Log> replicas(Router router) {
        return router.retry(() -> {
            router.invalidate(partition);
            List<Log> logs = new ArrayList<>();
            for (int node : router.replicas(partition)) {
                LogReader reader = new LogReader(router, partition).seek(startOffset);
                List<StoredRecord> held = readTo(reader, endOffset, () -> reader.fetch(node, WAIT));
                logs.add(new Log("broker-" + node, partition, startOffset, endOffset, held));
            }
            return logs;
        });
    }

    private static List<StoredRecord> readTo(LogReader reader, long endOffset, Supplier<List<StoredRecord>> fetch) {
        List<StoredRecord> records = new ArrayList<>();
        while (reader.position() < endOffset) {
            long before = reader.position();
            fetch.get().stream().filter(record -> record.offset() < endOffset).forEach(records::add);
            if (reader.position() == before) {
                throw CallFailure.of(
                        ErrorCode.REPLICA_BEHIND, "The read stops at " + before + " below " + endOffset + ".");
            }
        }
        return records;
    }

    /** Enters it in a history, together with the same range of each replica. */
    public void dumpWithReplicas(Router router, HistoryRecorder history) {
        history.dump(dump());
        replicas(router).forEach(replica -> history.dump(replica.dump()));
    }

    public LogDump dump() {
        List<LogDump.Row> rows = records.stream()
                .map(record -> new LogDump.Row(record.offset(), record.value()))
                .toList();
        return new LogDump(source, partition, startOffset, endOffset, rows);
    }

    /** Fails the run unless every replica holds the same records. */
    public Log requireSameOnReplicas(Router router) {
        for (Log replica : replicas(router)) {
            require(
                    replica.records.equals(records),
                    "%s differs from the final read of %s.",
                    replica.source,
                    partition);
        }
        return this;
    }
}
