package io.gq.testing;

import io.gq.core.io.IoConsumer;
import io.gq.core.objects.ObjectRules;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;

/** An object store on the heap. It lists in the order of names, and keeps working after {@link #close}, so that brokers can share it. */
public final class MemoryObjectStore implements ObjectStore {

    public enum Operation {
        PUT,
        GET,
        LIST,
        DELETE
    }

    /** Runs on the caller's thread, outside any lock. The name of a {@link Operation#LIST} is its prefix. */
    public interface Interceptor {

        /** An exception fails the call before it has any effect. */
        default void before(Operation op, String name) throws IOException {}

        /** An exception loses the response of a call that has had its effect. */
        default void after(Operation op, String name) throws IOException {}
    }

    private static final class Stored {

        final byte[] content;
        final Instant modified = Instant.now();

        Stored(ByteBuffer source) {
            content = new byte[source.remaining()];
            source.duplicate().get(content);
        }
    }

    private final NavigableMap<String, Stored> objects = new ConcurrentSkipListMap<>();
    private volatile Interceptor interceptor = new Interceptor() {};

    /** A sorted copy. It is not intercepted. */
    public Set<String> names() {
        return Collections.unmodifiableSet(new TreeSet<>(objects.keySet()));
    }

    /** Replaces the interceptor, also for calls that are in flight. */
    public void intercept(Interceptor interceptor) {
        this.interceptor = interceptor;
    }

    @Override
    public void put(String name, ByteBuffer content) throws IOException {
        ObjectRules.checkContent(ObjectRules.checkName(name), content);
        interceptor.before(Operation.PUT, name);
        objects.put(name, new Stored(content));
        interceptor.after(Operation.PUT, name);
    }

    @Override
    public boolean putIfAbsent(String name, ByteBuffer content) throws IOException {
        ObjectRules.checkContent(ObjectRules.checkName(name), content);
        interceptor.before(Operation.PUT, name);
        Stored existing = objects.putIfAbsent(name, new Stored(content));
        interceptor.after(Operation.PUT, name);
        return existing == null || content.equals(ByteBuffer.wrap(existing.content));
    }

    @Override
    public Optional<byte[]> get(String name) throws IOException {
        return get(name, 0, OBJECT_BYTES_MAX);
    }

    @Override
    public Optional<byte[]> get(String name, int position, int length) throws IOException {
        ObjectRules.checkRange(ObjectRules.checkName(name), position, length);
        interceptor.before(Operation.GET, name);
        Optional<byte[]> part = Optional.ofNullable(objects.get(name)).map(stored -> {
            int start = Math.min(position, stored.content.length);
            return Arrays.copyOfRange(stored.content, start, Math.min(start + length, stored.content.length));
        });
        interceptor.after(Operation.GET, name);
        return part;
    }

    @Override
    public void list(String prefix, IoConsumer<Entry> entries) throws IOException {
        ObjectRules.checkPrefix(prefix);
        interceptor.before(Operation.LIST, prefix);
        for (Map.Entry<String, Stored> object :
                objects.subMap(prefix, prefix + Character.MAX_VALUE).entrySet()) {
            Stored stored = object.getValue();
            entries.accept(new Entry(object.getKey(), stored.content.length, stored.modified, Availability.ONLINE));
        }
        interceptor.after(Operation.LIST, prefix);
    }

    @Override
    public void delete(String name) throws IOException {
        ObjectRules.checkName(name);
        interceptor.before(Operation.DELETE, name);
        objects.remove(name);
        interceptor.after(Operation.DELETE, name);
    }

    @Override
    public String locationOf(String name) {
        return "memory:/" + name;
    }

    @Override
    public void close() {}
}
