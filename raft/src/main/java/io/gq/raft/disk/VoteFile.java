package io.gq.raft.disk;

import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Properties;
import java.util.zip.CRC32C;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;

/**
 * The format of a group's term and vote on disk: the properties file of Ratis, with a checksum that Ratis ignores. Without it, a flipped
 * bit could let a replica vote twice in a term.
 */
public final class VoteFile {
    public static final String NAME = "raft-meta";

    private static final String CHECKSUM = "crc32c";

    private VoteFile() {}

    public static ByteBuffer encode(RaftStorageMetadata metadata) {
        String term = Long.toString(metadata.getTerm());
        String votedFor = metadata.getVotedFor().toString();
        String text =
                "term=" + term + "\nvotedFor=" + votedFor + "\n" + CHECKSUM + "=" + checksum(term, votedFor) + "\n";
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns empty if the content is corrupt. */
    public static Optional<RaftStorageMetadata> decode(ByteBuffer content) {
        try {
            Properties properties = new Properties();
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(content.duplicate())
                    .toString();
            properties.load(new StringReader(text));
            long term = Long.parseLong(properties.getProperty("term", ""));
            String votedFor = properties.getProperty("votedFor");
            return votedFor == null || votedFor.contains("=") || !isIntact(properties, text)
                    ? Optional.empty()
                    : Optional.of(RaftStorageMetadata.valueOf(term, RaftPeerId.getRaftPeerId(votedFor)));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** A file that Ratis wrote has no checksum. Neither has one that has lost its end, and with it a part of the vote. */
    private static boolean isIntact(Properties properties, String text) {
        String written = properties.getProperty(CHECKSUM);
        return written == null
                ? properties.size() == 2 && text.endsWith("\n")
                : written.equals(checksum(properties.getProperty("term"), properties.getProperty("votedFor")));
    }

    private static String checksum(String term, String votedFor) {
        CRC32C crc = new CRC32C();
        crc.update((term + " " + votedFor).getBytes(StandardCharsets.UTF_8));
        return "%08x".formatted(crc.getValue());
    }
}
