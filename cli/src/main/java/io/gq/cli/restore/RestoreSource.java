package io.gq.cli.restore;

import io.gq.cli.store.format.Manifest;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text that a restored topic stores as its source. It identifies the data exactly, so a later run continues a topic only if it would
 * load the same data, and needs no local state.
 */
final class RestoreSource {

    private static final Pattern SOURCE = Pattern.compile("backup of cluster (\\S*), point (\\d{1,10}) at .*");

    private RestoreSource() {}

    static String of(Manifest manifest, Manifest.Topic topic, Map<Integer, Long> endOffsets) {
        String cut = new TreeMap<>(endOffsets).toString();
        return "backup of cluster " + manifest.clusterId() + ", point " + manifest.sequence() + " at "
                + BackupText.time(manifest) + ", topic " + topic.id()
                + (endOffsets.isEmpty() ? "" : ", cut " + UUID.nameUUIDFromBytes(cut.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the restore point in a source, if it is one of that cluster's backup. */
    static OptionalLong point(String source, String clusterId) {
        Matcher parts = SOURCE.matcher(source);
        return parts.matches() && parts.group(1).equals(clusterId)
                ? OptionalLong.of(Long.parseLong(parts.group(2)))
                : OptionalLong.empty();
    }
}
