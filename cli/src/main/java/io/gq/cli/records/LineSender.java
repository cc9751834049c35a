package io.gq.cli.records;

import io.gq.cli.support.Pace;
import io.gq.cli.support.ProgressMeter;
import io.gq.cli.support.UsageException;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Sends each line as a record, until the input ends or going on makes no sense. */
final class LineSender {

    private final RecordParser parser;
    private final Producer producer;
    private final ProduceTally tally;
    private final KeptLines kept;
    private final Pace pace;
    private final ProgressMeter progress;

    LineSender(
            RecordParser parser,
            Producer producer,
            ProduceTally tally,
            KeptLines kept,
            Pace pace,
            ProgressMeter progress) {
        this.parser = parser;
        this.producer = producer;
        this.tally = tally;
        this.kept = kept;
        this.pace = pace;
        this.progress = progress;
    }

    /**
     * Returns when every record is answered.
     *
     * @throws UsageException where a line has another form; those before it are sent
     */
    void send(RecordLines lines) throws IOException {
        long number = 0;
        ByteBuffer line = null;
        UsageException wrong = null;
        while (wrong == null && !tally.stopped()) {
            line = lines.next();
            if (line == null) {
                tally.complete();
                break;
            }
            number++;
            try {
                send(number, line);
            } catch (UsageException e) {
                wrong = new UsageException("line " + number + ": " + e.getMessage());
            }
        }
        producer.flush();
        if (line != null && kept.keeps(Fate.FAILED) && !tally.interrupted()) {
            keepRest(number, wrong == null ? null : line, lines);
        }
        if (wrong != null) {
            throw wrong;
        }
    }

    private void send(long number, ByteBuffer line) {
        ProducerRecord record = parser.record(line);
        tally.read(number);
        if (record == null) {
            return;
        }
        pace.await();
        tally.sent(number, line);
        progress.advanceTo(tally.bytes() + number);
        var unused = producer.send(record).whenComplete((metadata, failure) -> tally.answered(number, failure));
    }

    /** Whoever sends the kept lines again sends everything that is missing. */
    private void keepRest(long number, @Nullable ByteBuffer refused, RecordLines lines) throws IOException {
        ByteBuffer line = refused == null ? lines.next() : refused;
        for (long n = number; line != null && !tally.interrupted(); n++) {
            kept.settled(n, line, Fate.FAILED, Long.MAX_VALUE);
            line = lines.next();
        }
    }
}
