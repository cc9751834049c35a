package io.gq.broker.tiering;

import io.gq.core.io.IoConsumer;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The cluster's part of the object store. Every change needs the consent of the {@link StoreGuard}, so a broker whose store is another one, is
 * not mounted or belongs to a later state of the cluster reports neither an upload nor a deletion as done. Thread-safe.
 */
record ClusterStore(MarkerObjects markers, StoreGuard guard) implements ObjectStore {

    private String root() {
        return markers.root();
    }

    private ObjectStore checked() throws IOException {
        guard.check();
        return markers.store();
    }

    @Override
    public void put(String name, ByteBuffer content) throws IOException {
        checked().put(root() + name, content);
        guard.check(); // the directory may have been unmounted in between
    }

    @Override
    public boolean putIfAbsent(String name, ByteBuffer content) throws IOException {
        boolean stored = checked().putIfAbsent(root() + name, content);
        guard.check();
        return stored;
    }

    @Override
    public Optional<byte[]> get(String name) throws IOException {
        return explained(markers.store().get(root() + name));
    }

    @Override
    public Optional<byte[]> get(String name, int position, int length) throws IOException {
        return explained(markers.store().get(root() + name, position, length));
    }

    /** An object is missing only if this is the right store. */
    private Optional<byte[]> explained(Optional<byte[]> found) throws IOException {
        if (found.isEmpty()) {
            guard.checkMarked();
        }
        return found;
    }

    @Override
    public void list(String prefix, IoConsumer<Entry> entries) throws IOException {
        String root = root();
        guard.checkMarked();
        markers.store()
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
        return markers.locationOf(name);
    }

    @Override
    public void close() {
        ObjectStore store = markers.configured();
        if (store != null) {
            store.close();
        }
    }
}
