package io.gq.broker.data;

import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.io.StorageFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of the roster that a broker needs before its controller replica is open, or if that replica is corrupt. Only a hint: a missing
 * or corrupt file reads as empty.
 *
 * <p>The file has five lines: a header, the three fields, and the CRC32C of those four.
 */
public record RosterCache(long imageVersion, List<NodeId> voters, List<PeerId> removed) {

    private static final Logger LOG = LoggerFactory.getLogger(RosterCache.class);
    private static final RosterCache EMPTY = new RosterCache(0, List.of(), List.of());
    private static final String NAME = "gq.roster";

    public static RosterCache load(StorageFiles files, Path dataDir) {
        try {
            String text = DurableFiles.read(files, dataDir.resolve(NAME));
            List<String> lines = text.lines().toList();
            RosterCache cache = new RosterCache(
                    Long.parseLong(lines.get(1)),
                    words(lines.get(2)).map(Integer::parseInt).map(NodeId::new).toList(),
                    words(lines.get(3)).map(PeerId::parse).toList());
            if (!cache.text().equals(text)) {
                throw new IOException("checksum does not match");
            }
            return cache;
        } catch (NoSuchFileException e) {
            return EMPTY;
        } catch (IOException | RuntimeException e) {
            LOG.warn("ignoring unreadable roster cache dir={} error={}", dataDir, e.toString());
            return EMPTY;
        }
    }

    /** A failure is only logged. */
    public void store(StorageFiles files, Path dataDir) {
        try {
            DurableFiles.replace(files, dataDir.resolve(NAME), text());
        } catch (IOException e) {
            LOG.warn("cannot write roster cache dir={} error={}", dataDir, e.toString());
        }
    }

    private String text() {
        String body = "gq-roster 1\n" + imageVersion + "\n" + line(voters) + line(removed);
        return body + DurableFiles.crc(body) + "\n";
    }

    private static String line(List<?> items) {
        return items.stream().map(Object::toString).collect(Collectors.joining(" ", "", "\n"));
    }

    private static Stream<String> words(String line) {
        return Arrays.stream(line.split(" ", -1)).filter(word -> !word.isEmpty());
    }
}
