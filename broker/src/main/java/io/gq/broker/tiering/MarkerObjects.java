package io.gq.broker.tiering;

import io.gq.broker.wire.ReadOnly;
import io.gq.controller.image.ClusterImage;
import io.gq.core.NodeId;
import io.gq.core.objects.ArchivedObjectException;
import io.gq.core.objects.ObjectStore;
import io.gq.proto.v1.MarkerRenewal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The objects by which brokers recognize their store: the marker, and its latest renewals in {@code MARKER-0} to {@code MARKER-7}. The renewals
 * take turns, so that the late write of a replaced controller leader does not overwrite the latest one. Thread-safe; waits for the store.
 *
 * @param configured null if the broker has no {@code tiering.location}
 */
record MarkerObjects(@Nullable ObjectStore configured, NodeId node, Supplier<ClusterImage> images) {

    static final String PREFIX = "marker-";

    private static final int SLOTS = 8;
    private static final Pattern RENEWAL = Pattern.compile("generation=(\\d{1,18}) token=([0-9a-f]{1,16})\n");

    /** A renewal as the store has it. */
    record Written(long generation, long token) {

        static final Written NONE = new Written(0, 0);
    }

    ObjectStore store() throws IOException {
        if (configured == null) {
            throw new IOException("broker " + node + " has no tiering.location");
        }
        return configured;
    }

    /** Returns a view for dry runs, in which a write or a deletion throws DRY_RUN_PASSED. */
    MarkerObjects readOnly() {
        return configured == null
                ? this
                : new MarkerObjects(
                        ReadOnly.of(ObjectStore.class, configured, "get", "list", "locationOf"), node, images);
    }

    /** The names of all of the cluster's objects start with it. */
    String root() {
        return images.get().clusterId() + "/";
    }

    String locationOf(String name) {
        return configured == null ? root() + name : configured.locationOf(root() + name);
    }

    boolean exists(String marker) throws IOException {
        try {
            return store().get(root() + marker).isPresent();
        } catch (ArchivedObjectException e) {
            return true; // a lifecycle rule reaches the oldest object first
        }
    }

    void put(String marker) throws IOException {
        String text = "Brokers recognize the store of cluster " + images.get().clusterId() + " by this object.\n";
        store().put(root() + marker, StandardCharsets.UTF_8.encode(text));
    }

    /** Returns the renewal in the place of that generation, which may be of another one. */
    Written read(String marker, long generation) throws IOException {
        byte[] content = store().get(slot(marker, generation)).orElse(new byte[0]);
        Matcher fields = RENEWAL.matcher(new String(content, StandardCharsets.UTF_8));
        return fields.matches()
                ? new Written(Long.parseLong(fields.group(1)), Long.parseUnsignedLong(fields.group(2), 16))
                : Written.NONE;
    }

    Written latest(String marker) throws IOException {
        Written latest = Written.NONE;
        for (int slot = 0; slot < SLOTS; slot++) {
            Written found = read(marker, slot);
            latest = found.generation() > latest.generation() ? found : latest;
        }
        return latest;
    }

    void write(String marker, MarkerRenewal renewal) throws IOException {
        String text = "generation=" + renewal.getGeneration() + " token=" + Long.toHexString(renewal.getToken()) + "\n";
        store().put(slot(marker, renewal.getGeneration()), StandardCharsets.UTF_8.encode(text));
    }

    private String slot(String marker, long generation) {
        return root() + marker + "-" + generation % SLOTS;
    }

    /** Lists the markers whose names start with the prefix, and their renewals. The entries have the store's full names. */
    List<ObjectStore.Entry> list(String prefix) throws IOException {
        List<ObjectStore.Entry> entries = new ArrayList<>();
        store().list(root() + prefix, entries::add);
        return entries;
    }

    /** Only for a marker that the controller's log does not name and never will. */
    void delete(String marker) throws IOException {
        for (ObjectStore.Entry entry : list(marker)) {
            store().delete(entry.name());
        }
    }
}
