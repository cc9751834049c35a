package io.gq.broker.host;

import io.gq.core.GroupId;
import io.gq.core.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** The replicas open on this node. Safe for use by many threads. */
public final class HostedPartitions {

    private final ConcurrentHashMap<GroupId, HostedPartition> partitions;
    private final List<Consumer<HostedPartition>> listeners = new CopyOnWriteArrayList<>();
    private final boolean readOnly;
    private final AtomicLong version = new AtomicLong();
    private volatile long sampledBytes;

    public HostedPartitions() {
        this(new ConcurrentHashMap<>(), false);
    }

    private HostedPartitions(ConcurrentHashMap<GroupId, HostedPartition> partitions, boolean readOnly) {
        this.partitions = partitions;
        this.readOnly = readOnly;
    }

    /** Returns a view that finds only {@linkplain HostedPartition#readOnly() read-only} replicas, and calls no listener. */
    public HostedPartitions readOnly() {
        return new HostedPartitions(partitions, true);
    }

    /** Calls a quick listener with each replica that is added from now on. */
    public void onAdded(Consumer<HostedPartition> listener) {
        listeners.add(listener);
    }

    public Optional<HostedPartition> find(GroupId group) {
        Optional<HostedPartition> found = Optional.ofNullable(partitions.get(group));
        return readOnly ? found.map(replica -> replica.readOnly()) : found;
    }

    public Collection<HostedPartition> all() {
        return readOnly
                ? partitions.values().stream()
                        .map(replica -> replica.readOnly())
                        .toList()
                : partitions.values();
    }

    /** Bytes of record batches that they hold. */
    public long storedBytes() {
        return partitions.values().stream().mapToLong(p -> p.view().bytes()).sum();
    }

    public void sampleStoredBytes() {
        sampledBytes = storedBytes();
    }

    /** As {@link #storedBytes} at the last sample, which is a few seconds old at most. */
    public long storedBytesLately() {
        return sampledBytes;
    }

    /** Rises after a replica has been added or removed. */
    long version() {
        return version.get();
    }

    /** What was hosted under the same id, while it rejoined, is closed. */
    void add(HostedPartition partition) {
        HostedPartition before = partitions.put(partition.id(), partition);
        version.incrementAndGet();
        if (before != null) {
            before.close();
        }
        listeners.forEach(listener -> listener.accept(partition));
    }

    Optional<HostedPartition> remove(GroupId group) {
        HostedPartition removed = partitions.remove(group);
        version.incrementAndGet();
        return Optional.ofNullable(removed);
    }

    /** Returns the partitions whose replica here was found corrupt, and is not being rebuilt yet. */
    public List<TopicPartition> corrupt() {
        return all().stream()
                .filter(replica -> replica.group().condemned())
                .map(HostedPartition::name)
                .toList();
    }
}
