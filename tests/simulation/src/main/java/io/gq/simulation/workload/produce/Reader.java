package io.gq.simulation.workload.produce;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.ReadLevel;
import io.gq.proto.v1.TransactionIsolation;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.LogReader;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.HistoryRecorder;
import io.gq.testing.history.Read;
import java.time.Duration;
import java.util.List;

/** Follows a partition at one read level, and sometimes rewinds. */
final class Reader implements Runnable {

    private static final Duration WAIT = Duration.ofSeconds(3);
    private static final Duration INTERVAL = Duration.ofMillis(700);
    private static final int REWIND_MAX = 100;

    private final Stage stage;
    private final String name;
    private final TopicPartition partition;
    private final boolean linearizable;
    private final HistoryRecorder history;
    private final LogReader log;
    private boolean afterSeek;

    Reader(Stage stage, String name, TopicPartition partition, ReadLevel level, HistoryRecorder history) {
        this.stage = stage;
        this.name = name;
        this.partition = partition;
        this.linearizable = level == ReadLevel.READ_LEVEL_LINEARIZABLE;
        this.history = history;
        this.log = new LogReader(
                        new Router(stage),
                        partition,
                        level,
                        TransactionIsolation.TRANSACTION_ISOLATION_READ_UNCOMMITTED)
                .bytesMax(Draw.oneOf(stage.random(), List.of(4 << 10, 1 << 20)));
    }

    @Override
    public void run() {
        while (stage.running()) {
            try {
                step();
            } catch (CallFailure e) {
                e.expect();
                stage.note(name + ": " + e.code());
            }
            stage.think(INTERVAL);
        }
    }

    private void step() {
        long invokeNs = history.now();
        if (linearizable && Draw.oneIn(stage.random(), 3)) {
            long endOffset = log.endOffset();
            history.end(name, partition, invokeNs, endOffset);
            stage.note(name + ": " + partition + " ends at " + endOffset);
            return;
        }
        if (Draw.oneIn(stage.random(), 25)) {
            log.seek(Math.max(0, log.position() - stage.random().nextInt(REWIND_MAX)));
            afterSeek = true;
        }
        long from = log.position();
        for (StoredRecord record : log.poll(WAIT)) {
            history.read(new Read(name, partition, record.offset(), record.value(), afterSeek));
            afterSeek = false;
        }
        if (linearizable) {
            history.end(name, partition, invokeNs, log.highWatermark());
        }
        stage.note(name + ": fetched " + partition + " [" + from + ", " + log.position() + ")");
    }
}
