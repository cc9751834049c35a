package io.gq.core.objects;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;

/** The limits that all stores share. Names also come from manifests, so none may lead outside the store. */
public final class ObjectRules {

    private static final int NAME_LENGTH_MAX = 800;
    private static final Pattern SEGMENT = Pattern.compile("[A-Za-z0-9_=@+-][A-Za-z0-9._=@+-]{0,254}");

    private ObjectRules() {}

    public static boolean isName(String name) {
        if (name.length() > NAME_LENGTH_MAX) {
            return false;
        }
        for (String segment : name.split("/", -1)) {
            if (!SEGMENT.matcher(segment).matches()) {
                return false;
            }
        }
        return true;
    }

    public static String checkName(String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException(
                    "object name: " + name + " (expected: a relative path of letters, digits and ._=@+-)");
        }
        return name;
    }

    public static void checkPrefix(String prefix) {
        checkName(prefix + "x");
    }

    public static void checkContent(String name, ByteBuffer content) {
        if (content.remaining() > ObjectStore.OBJECT_BYTES_MAX) {
            throw new IllegalArgumentException("size of " + name + ": " + content.remaining() + " (expected: <= "
                    + ObjectStore.OBJECT_BYTES_MAX + ")");
        }
    }

    public static void checkRange(String name, int position, int length) {
        if (position < 0 || length < 1 || length > ObjectStore.OBJECT_BYTES_MAX) {
            throw new IllegalArgumentException("range of " + name + ": " + length + " bytes at " + position
                    + " (expected: 1 to " + ObjectStore.OBJECT_BYTES_MAX + " bytes at a position >= 0)");
        }
    }

    public static int checkStoredSize(String location, long bytes) throws IOException {
        if (bytes > ObjectStore.OBJECT_BYTES_MAX) {
            throw new OversizedObjectException(location, bytes);
        }
        return (int) bytes;
    }

    /** Whether a rejected conditional write was the retry of one that had succeeded. */
    public static boolean holds(ObjectStore store, String name, ByteBuffer content) throws IOException {
        return store.get(name).map(ByteBuffer::wrap).filter(content::equals).isPresent();
    }
}
