package io.gq.cli.records;

import io.gq.cli.support.UsageException;
import io.gq.client.producer.ProducerRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Makes a record of a line. */
@FunctionalInterface
interface RecordParser {

    /**
     * Null where the line holds none.
     *
     * @throws UsageException where the line has another form
     */
    @Nullable
    ProducerRecord record(ByteBuffer line);

    /** The line is the value. */
    static RecordParser ofValues(String topic) {
        return line -> ProducerRecord.of(topic, null, line);
    }

    /** What stands before the first separator is the key, the rest the value. */
    static RecordParser ofKeysAndValues(String topic, String separator) {
        byte[] wanted = separator.getBytes(StandardCharsets.UTF_8);
        return line -> {
            int at = indexOf(line, wanted);
            if (at < 0) {
                throw new UsageException("no key separator '" + separator + "' (expected: key" + separator + "value)");
            }
            int value = at + wanted.length;
            return ProducerRecord.of(topic, line.slice(0, at), line.slice(value, line.remaining() - value));
        };
    }

    private static int indexOf(ByteBuffer line, byte[] separator) {
        for (int at = 0; at <= line.remaining() - separator.length; at++) {
            int same = 0;
            while (same < separator.length && line.get(at + same) == separator[same]) {
                same++;
            }
            if (same == separator.length) {
                return at;
            }
        }
        return -1;
    }
}
