package io.gq.cli.store.format;

import java.util.Locale;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names of a backup's objects. Sequence numbers are padded, so names sort in the order of their restore points. */
public final class BackupLayout {

    public static final String POINTS = "points/";
    public static final String DATA = "data/";

    /** What an unfinished backup has copied so far. Only the writer reads and deletes these objects. */
    public static final String PROGRESS = "progress/";

    public static final String LOCKS = "locks/";

    private static final Pattern MANIFEST_NAME = Pattern.compile("points/([0-9]{10})\\.json\\.gz");
    private static final Pattern DATA_NAME = Pattern.compile("data/([0-9]{10})/[0-9a-f]+-[0-9]+\\.[a-z]+");
    private static final Pattern LOCK_NAME = Pattern.compile("locks/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    private BackupLayout() {}

    public static String lock(UUID id) {
        return LOCKS + id;
    }

    /** A location may also hold the user's own files, which are never deleted. */
    public static boolean isLock(String name) {
        return LOCK_NAME.matcher(name).matches();
    }

    public static String manifest(long sequence) {
        return POINTS + padded(sequence) + ".json.gz";
    }

    public static String progress(long sequence) {
        return PROGRESS + padded(sequence) + ".json.gz";
    }

    /**
     * Names a data object.
     *
     * @param writer a random hexadecimal id, so that a restarted writer never reuses a name
     * @param kind {@code records}, {@code rows}, {@code page}, {@code offsets} or {@code metadata}
     */
    public static String data(long sequence, String writer, long number, String kind) {
        return DATA + padded(sequence) + "/" + writer + "-" + number + "." + kind;
    }

    /** Returns empty if the name is not a manifest's. */
    public static OptionalLong sequenceOfManifest(String name) {
        return sequence(MANIFEST_NAME.matcher(name));
    }

    /** Returns the restore point for which a data object was written, or empty if the name is not a data object's. */
    public static OptionalLong sequenceOfData(String name) {
        return sequence(DATA_NAME.matcher(name));
    }

    private static OptionalLong sequence(Matcher name) {
        return name.matches() ? OptionalLong.of(Long.parseLong(name.group(1))) : OptionalLong.empty();
    }

    private static String padded(long sequence) {
        return String.format(Locale.ROOT, "%010d", sequence);
    }
}
