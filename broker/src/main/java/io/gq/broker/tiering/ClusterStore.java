package io.gq.broker.tiering;

import io.gq.controller.image.ClusterImage;
import io.gq.core.NodeId;
import io.gq.core.io.IoConsumer;
import io.gq.core.objects.ObjectStore;
import io.gq.core.replication.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's part of the object store. A broker that is configured with another bucket, or whose shared directory is not mounted, must
 * neither report an upload nor a deletion as done, so every change checks that the store has the cluster's marker. Thread-safe.
 */
final class ClusterStore implements ObjectStore {

    private final @Nullable ObjectStore store;
    private final NodeId node;
    private final Supplier<ClusterImage> images;

    /** @param store null if the broker has no {@code tiering.location} */
    ClusterStore(@Nullable ObjectStore store, NodeId node, Supplier<ClusterImage> images) {
        this.store = store;
        this.node = node;
        this.images = images;
    }

    private ObjectStore store() throws IOException {
        if (store == null) {
            throw new IOException("broker " + node + " has no tiering.location");
        }
        return store;
    }

    private String root() {
        return images.get().clusterId() + "/";
    }

    /** Writes the object that the controller's log is then to name as the marker. */
    void putMarker(String marker) throws IOException {
        String text = "Brokers recognize the store of cluster " + images.get().clusterId() + " by this object.\n";
        store().put(root() + marker, StandardCharsets.UTF_8.encode(text));
    }

    /** Only for a marker that the controller's log does not name and never will. */
    void deleteMarker(String marker) throws IOException {
        store().delete(root() + marker);
    }

    private ObjectStore checked() throws IOException {
        String marker = images.get().tiering().marker();
        if (marker.isEmpty()) {
            throw new IOException("the controller has not marked the store yet");
        }
        if (store().get(root() + marker).isEmpty()) {
            throw new IOException("broker " + node + " does not find the cluster's marker " + locationOf(marker)
                    + "; check that its tiering.location is mounted, and is the same on all brokers");
        }
        return store();
    }

    @Override
    public void put(String name, ByteBuffer content) throws IOException {
        checked().put(root() + name, content);
        var unused = checked(); // the directory may have been unmounted in between
    }

    @Override
    public boolean putIfAbsent(String name, ByteBuffer content) throws IOException {
        boolean stored = checked().putIfAbsent(root() + name, content);
        var unused = checked();
        return stored;
    }

    @Override
    public Optional<byte[]> get(String name) throws IOException {
        return explained(store().get(root() + name));
    }

    @Override
    public Optional<byte[]> get(String name, int position, int length) throws IOException {
        return explained(store().get(root() + name, position, length));
    }

    /** An object is missing only if this is the right store. */
    private Optional<byte[]> explained(Optional<byte[]> found) throws IOException {
        if (found.isEmpty()) {
            var unused = checked();
        }
        return found;
    }

    @Override
    public void list(String prefix, IoConsumer<Entry> entries) throws IOException {
        String root = root();
        checked()
                .list(
                        root + prefix,
                        entry -> entries.accept(new Entry(
                                entry.name().substring(root.length()),
                                entry.bytes(),
                                entry.modified(),
                                entry.availability())));
    }

    @Override
    public void delete(String name) throws IOException {
        checked().delete(root() + name);
    }

    @Override
    public String locationOf(String name) {
        return store == null ? root() + name : store.locationOf(root() + name);
    }

    @Override
    public void close() {
        if (store != null) {
            store.close();
        }
    }
}
