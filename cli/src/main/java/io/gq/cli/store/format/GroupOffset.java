package io.gq.cli.store.format;

import com.fasterxml.jackson.databind.MappingIterator;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/** A consumer group's committed offset, stored as one line of JSON. */
public record GroupOffset(String group, String topic, int partition, long offset, String metadata) {

    public byte[] encode() throws IOException {
        byte[] json = ManifestCodec.JSON.writeValueAsBytes(this);
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        return line;
    }

    /** Reads the lines of one object. */
    public static List<GroupOffset> decode(String name, byte[] content) throws CorruptBackupException {
        try (MappingIterator<GroupOffset> lines =
                ManifestCodec.JSON.readerFor(GroupOffset.class).readValues(content)) {
            List<GroupOffset> offsets = lines.readAll();
            if (offsets.contains(null)) {
                throw new IOException("A line is null.");
            }
            return offsets;
        } catch (IOException e) {
            throw new CorruptBackupException(name, "does not hold group offsets");
        }
    }
}
