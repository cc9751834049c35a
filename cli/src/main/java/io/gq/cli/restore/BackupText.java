package io.gq.cli.restore;

import io.gq.cli.store.format.Manifest;
import java.time.Instant;
import java.util.Locale;

/** Wording that the commands share. */
public final class BackupText {

    private static final String[] UNITS = {"KB", "MB", "GB", "TB"};

    private BackupText() {}

    public static String point(Manifest manifest) {
        return "restore point " + manifest.sequence() + " (" + time(manifest) + ")";
    }

    /** Exact, so that {@code --at} with this text selects the point. */
    public static String time(Manifest manifest) {
        return Instant.ofEpochMilli(manifest.timeMs()).toString();
    }

    public static String size(long bytes) {
        if (bytes < 1000) {
            return bytes + " B";
        }
        int unit = Math.min(UNITS.length, (Long.toString(bytes).length() - 1) / 3);
        return String.format(Locale.ROOT, "%.1f %s", bytes / Math.pow(1000, unit), UNITS[unit - 1]);
    }

    public static String count(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
