package io.gq.broker.data;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.UnsupportedVersionException;
import io.gq.core.io.StorageFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What a data directory says of itself.
 *
 * <pre>
 *   gq-data-directory 1        magic and version; 2 where the feature level is above the first
 *   node_id=2
 *   incarnation=0f1e2d3c4b5a6978
 *   cluster_id=...             empty: not founded yet
 *   founders=1-...,2-...,3-...
 *   feature_level=2            in version 2: who knows less does not open the directory
 *   crc32c=9ab0cdef            of all lines before
 * </pre>
 *
 * @param founders the controller voters the cluster was founded with; empty where not known
 * @param featureLevel what may lie in the directory is known from this level on
 */
record MetaFile(PeerId peer, Optional<String> clusterId, List<PeerId> founders, int featureLevel) {

    static final String NAME = "gq.meta";

    private static final String MAGIC = "gq-data-directory";
    private static final String VERSION = "1";
    private static final String WITH_LEVEL = "2";

    MetaFile {
        founders = List.copyOf(founders);
    }

    /**
     * @throws BrokerException with STORAGE_ERROR where the file is damaged
     * @throws UnsupportedVersionException where a newer version used the directory
     */
    static MetaFile read(StorageFiles files, Path file) throws IOException {
        String text = DurableFiles.read(files, file);
        if (!text.startsWith(MAGIC + " ")) {
            throw damaged(file, "the header " + MAGIC);
        }
        String version = text.substring(MAGIC.length() + 1, Math.max(text.indexOf('\n'), MAGIC.length() + 1));
        // A later version may have another kind of checksum.
        boolean corrupt = text.contains("crc32c=") && DurableFiles.checked(text).isEmpty();
        if (!corrupt && !version.equals(VERSION) && !version.equals(WITH_LEVEL)) {
            throw new UnsupportedVersionException(
                    "version of " + file + ": " + version + " (expected: " + VERSION + " or " + WITH_LEVEL + ")");
        }
        String body = DurableFiles.checked(text).orElseThrow(() -> damaged(file, "a matching checksum"));
        Map<String, String> fields = new HashMap<>();
        body.lines().skip(1).forEach(line -> {
            int equals = line.indexOf('=');
            fields.put(line.substring(0, Math.max(equals, 0)), line.substring(equals + 1));
        });
        int level = Feature.LEVEL_FIRST;
        try {
            if (version.equals(WITH_LEVEL)) {
                level = Integer.parseInt(field(fields, "feature_level"));
            }
            if (level < Feature.LEVEL_FIRST) {
                throw new IllegalArgumentException("feature_level: " + level);
            }
        } catch (IllegalArgumentException e) {
            throw damaged(file, "a feature level: " + e.getMessage());
        }
        if (level > Feature.LEVEL_KNOWN) {
            throw new UnsupportedVersionException("feature level of " + file + ": " + level);
        }
        try {
            return new MetaFile(
                    new PeerId(new NodeId(Integer.parseInt(field(fields, "node_id"))), field(fields, "incarnation")),
                    Optional.of(field(fields, "cluster_id")).filter(id -> !id.isEmpty()),
                    Arrays.stream(field(fields, "founders").split(",", -1))
                            .filter(f -> !f.isEmpty())
                            .map(PeerId::parse)
                            .toList(),
                    level);
        } catch (IllegalArgumentException e) {
            throw damaged(file, "valid fields: " + e.getMessage());
        }
    }

    void write(StorageFiles files, Path file) throws IOException {
        boolean withLevel = featureLevel > Feature.LEVEL_FIRST;
        String body = MAGIC + " " + (withLevel ? WITH_LEVEL : VERSION) + "\n"
                + "node_id=" + peer.node() + "\n"
                + "incarnation=" + peer.incarnation() + "\n"
                + "cluster_id=" + clusterId.orElse("") + "\n"
                + "founders=" + founders.stream().map(PeerId::toString).collect(Collectors.joining(",")) + "\n"
                + (withLevel ? "feature_level=" + featureLevel + "\n" : "");
        DurableFiles.replace(files, file, body + "crc32c=" + DurableFiles.crc(body) + "\n");
    }

    private static String field(Map<String, String> fields, String name) {
        String value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException(name + " is missing");
        }
        return value;
    }

    private static BrokerException damaged(Path file, String expected) {
        return new BrokerException(
                ErrorCode.STORAGE_ERROR, "file " + file + " is damaged: it should contain " + expected);
    }
}
