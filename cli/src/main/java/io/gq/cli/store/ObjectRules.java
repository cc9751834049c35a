package io.gq.cli.store;

import io.gq.core.objects.ObjectStore;
import io.gq.core.objects.OversizedObjectException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;

/** The limits that all stores share. Names also come from manifests, so none may lead outside the store. */
final class ObjectRules {

    private static final int NAME_LENGTH_MAX = 800;
    private static final Pattern SEGMENT = Pattern.compile("[A-Za-z0-9_=@+-][A-Za-z0-9._=@+-]{0,254}");

    private ObjectRules() {}

    static boolean isName(String name) {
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

    static String checkName(String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException(
                    "object name: " + name + " (expected: a relative path of letters, digits and ._=@+-)");
        }
        return name;
    }

    static void checkPrefix(String prefix) {
        checkName(prefix + "x");
    }

    static void checkContent(String name, ByteBuffer content) {
        if (content.remaining() > ObjectStore.OBJECT_BYTES_MAX) {
            throw new IllegalArgumentException("size of " + name + ": " + content.remaining() + " (expected: <= "
                    + ObjectStore.OBJECT_BYTES_MAX + ")");
        }
    }

    static int checkStoredSize(String location, long bytes) throws IOException {
        if (bytes > ObjectStore.OBJECT_BYTES_MAX) {
            throw new OversizedObjectException(location, bytes);
        }
        return (int) bytes;
    }

    /** Whether a rejected conditional write was the retry of one that had succeeded. */
    static boolean holds(ObjectStore store, String name, ByteBuffer content) throws IOException {
        return store.get(name).map(ByteBuffer::wrap).filter(content::equals).isPresent();
    }
}
