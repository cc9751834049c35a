package io.gq.cli.backup;

import io.gq.core.io.IoConsumer;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;

/** Reports the name of each object that was put, so that a test can cause a fault at that moment. */
record ObservedStore(ObjectStore store, Consumer<String> onPut) implements ObjectStore {

    @Override
    public void put(String name, ByteBuffer content) throws IOException {
        store.put(name, content);
        onPut.accept(name);
    }

    @Override
    public boolean putIfAbsent(String name, ByteBuffer content) throws IOException {
        return store.putIfAbsent(name, content);
    }

    @Override
    public Optional<byte[]> get(String name) throws IOException {
        return store.get(name);
    }

    @Override
    public Optional<byte[]> get(String name, int position, int length) throws IOException {
        return store.get(name, position, length);
    }

    @Override
    public void list(String prefix, IoConsumer<Entry> entries) throws IOException {
        store.list(prefix, entries);
    }

    @Override
    public void delete(String name) throws IOException {
        store.delete(name);
    }

    @Override
    public String locationOf(String name) {
        return store.locationOf(name);
    }

    @Override
    public void close() {
        store.close();
    }
}
