package io.gq.cli.backup;

import io.gq.cli.store.extent.BackupExtentWriter;
import io.gq.cli.store.extent.ObjectReader;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.CorruptBackupException;
import io.gq.cli.store.format.GroupOffset;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.store.format.ManifestCodec;
import io.gq.cli.store.format.ObjectRef;
import io.gq.cli.support.Parallel;
import io.gq.cli.support.UsageException;
import io.gq.client.GqException;
import io.gq.client.backup.CapturedPartition;
import io.gq.client.backup.RestorePoint;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Writes the next restore point of a backup. If an attempt fails, {@link #write} can be called again with a newer capture. */
final class PointWriter {

    private static final Duration TICK = Duration.ofMillis(200);
    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(5);

    /**
     * @param full whether to reuse nothing from earlier restore points
     * @param parallel how many partitions are copied at a time
     * @param objectBytes the size at which an object is closed
     */
    record Settings(boolean full, int parallel, int objectBytes, BackupExtentWriter.Limits extents) {}

    private final ObjectStore store;
    private final Settings settings;
    private final long sequence;
    private final Optional<Manifest> previous;
    private final Map<Manifest.Source, Manifest.Partition> intact = new HashMap<>();
    private final CopiedRecords copied;
    private final Optional<String> lostObject;
    private long bytesWritten;

    PointWriter(ObjectStore store, Settings settings) throws IOException {
        this.store = store;
        this.settings = settings;
        this.sequence = newestSequence(store) + 1;
        this.previous = readPrevious();
        Optional<Manifest> base = previous.filter(manifest -> !settings.full());
        this.copied = CopiedRecords.load(store, sequence, base);
        StoredObjects stored = StoredObjects.check(
                store, Stream.concat(base.stream().flatMap(manifest -> manifest.extents().stream()), copied.extents()));
        copied.limitTo(stored);
        this.lostObject = stored.anyLost();
        base.stream()
                .flatMap(Manifest::partitions)
                .filter(partition -> partition.extents().allMatch(stored::has))
                .forEach(partition -> intact.put(partition.source(), partition));
    }

    private static long newestSequence(ObjectStore store) throws IOException {
        AtomicLong newest = new AtomicLong();
        store.list(
                BackupLayout.POINTS,
                entry -> BackupLayout.sequenceOfManifest(entry.name())
                        .ifPresent(found -> newest.accumulateAndGet(found, Math::max)));
        return newest.get();
    }

    private Optional<Manifest> readPrevious() throws IOException {
        String name = BackupLayout.manifest(sequence - 1);
        try {
            Optional<byte[]> bytes = sequence == 1 ? Optional.empty() : ObjectReader.find(store, name);
            return bytes.isEmpty() ? Optional.empty() : Optional.of(ManifestCodec.decode(name, bytes.get()));
        } catch (CorruptBackupException e) {
            if (settings.full()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Names an object that could have been reused, but is missing, archived or corrupt. */
    Optional<String> lostObject() {
        return lostObject;
    }

    /** Returns the size of the data objects that all attempts have stored. */
    long bytesWritten() {
        return bytesWritten;
    }

    /** Rises whenever something is stored that the next attempt need not copy again. */
    long progress() {
        return copied.added();
    }

    /** Estimates how much {@link #write} has to copy. */
    long bytesToCopy(RestorePoint point) {
        long bytes = 0;
        for (RestorePoint.Topic topic : point.topics()) {
            for (CapturedPartition partition : topic.partitions()) {
                CapturedPartition.State state = partition.state();
                long have =
                        Math.max(state.startOffset(), copied.of(state.group()).endOffset());
                double missing = Math.max(0, state.endOffset() - have);
                bytes += (long) (state.storedBytes() * missing / Math.max(1, state.endOffset() - state.startOffset()));
            }
        }
        return bytes;
    }

    /**
     * Stores the point's data, and then its manifest.
     *
     * @param progress receives the bytes that this attempt has stored
     */
    Manifest write(RestorePoint point, LongConsumer progress) throws IOException {
        checkCluster(point);
        ExecutorService copiers = Executors.newFixedThreadPool(settings.parallel(), Parallel.daemons("gq-backup"));
        ExecutorService uploads = Executors.newCachedThreadPool(Parallel.daemons("gq-backup"));
        String id = Long.toHexString(ThreadLocalRandom.current().nextLong());
        ObjectWriter writer = new ObjectWriter(store, uploads, sequence, id, settings);
        Manifest manifest;
        try {
            manifest = copy(point, writer, copiers, () -> progress.accept(writer.bytesWritten()));
        } catch (GqException e) {
            // A broker has failed, not the store, so the uploads in flight are worth keeping.
            stop(copiers);
            uploads.shutdown();
            awaitEnd(uploads);
            copied.save();
            throw e;
        } finally {
            stop(copiers);
            stop(uploads);
            bytesWritten += writer.bytesWritten();
        }
        // A second writer's pruning may have deleted these objects, and even the manifest that took this number.
        if (newestSequence(store) >= sequence
                || !store.putIfAbsent(
                        BackupLayout.manifest(sequence), ByteBuffer.wrap(ManifestCodec.encode(manifest)))) {
            throw new IOException("Another process has written restore point " + sequence + " to "
                    + store.locationOf("") + ". Run only one backup for each location.");
        }
        copied.delete();
        return manifest;
    }

    private void checkCluster(RestorePoint point) {
        if (previous.isPresent() && !previous.get().clusterId().equals(point.clusterId())) {
            throw new UsageException(store.locationOf("") + " holds backups of cluster "
                    + previous.get().clusterId() + ", but this is cluster " + point.clusterId()
                    + ". Choose another location.");
        }
    }

    private Manifest copy(RestorePoint point, ObjectWriter writer, ExecutorService copiers, Runnable report)
            throws IOException {
        List<ObjectRef> metadata = new ArrayList<>();
        writer.write("metadata", point::readMetadata, metadata::add);
        List<ObjectRef> offsets = new ArrayList<>();
        writer.write(
                "offsets",
                sink -> point.readOffsets(offset -> sink.accept(ByteBuffer.wrap(new GroupOffset(
                                offset.group(), offset.topic(), offset.partition(), offset.offset(), offset.metadata())
                        .encode()))),
                offsets::add);

        boolean followsBase = previous.isPresent()
                && point.follows(Instant.ofEpochMilli(previous.get().timeMs()));
        CompletionService<Manifest.Partition> tasks = new ExecutorCompletionService<>(copiers);
        Map<CapturedPartition, Future<Manifest.Partition>> copies = new HashMap<>();
        for (RestorePoint.Topic topic : point.topics()) {
            for (int number = 0; number < topic.partitions().size(); number++) {
                PartitionCopy copy =
                        new PartitionCopy(number, topic.partitions().get(number), writer, copied);
                copies.put(copy.partition(), tasks.submit(() -> run(copy, followsBase)));
            }
        }
        awaitAll(tasks, copies.size(), report);

        List<Manifest.Topic> topics = new ArrayList<>();
        for (RestorePoint.Topic topic : point.topics()) {
            List<Manifest.Partition> partitions = new ArrayList<>();
            for (CapturedPartition partition : topic.partitions()) {
                partitions.add(ObjectWriter.await(Objects.requireNonNull(copies.get(partition))));
            }
            topics.add(new Manifest.Topic(topic.name(), topic.id().toString(), partitions));
        }
        return new Manifest(
                sequence,
                point.time().toEpochMilli(),
                point.clusterId(),
                point.featureLevel(),
                metadata,
                offsets,
                topics,
                Omissions.of(point.omittedTopics(), store));
    }

    private Manifest.Partition run(PartitionCopy copy, boolean followsBase) throws IOException {
        CapturedPartition.State state = copy.partition().state();
        Manifest.Partition before = intact.get(PartitionCopy.sourceOf(state));
        Manifest.Partition stored = before != null
                        && Increment.isUnchanged(before, previous.orElseThrow().timeMs(), state, followsBase)
                ? copy.reuse(before)
                : copy.run(followsBase);
        copy.partition().release();
        return stored;
    }

    /** Fails with the first task that fails. */
    private void awaitAll(CompletionService<?> tasks, int count, Runnable report) throws IOException {
        long savedNs = System.nanoTime();
        for (int left = count; left > 0; ) {
            Future<?> done;
            try {
                done = tasks.poll(TICK.toMillis(), TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                throw interrupted();
            }
            if (done != null) {
                var unused = ObjectWriter.await(done);
                left--;
            }
            report.run();
            if (System.nanoTime() - savedNs >= SAVE_INTERVAL.toNanos()) {
                copied.save();
                savedNs = System.nanoTime();
            }
        }
    }

    /** Waits, because a task of a failed attempt must not add its object to the next attempt's records. */
    private static void stop(ExecutorService tasks) throws InterruptedIOException {
        tasks.shutdownNow();
        awaitEnd(tasks);
    }

    private static void awaitEnd(ExecutorService tasks) throws InterruptedIOException {
        try {
            var unused = tasks.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("The backup was interrupted.");
    }
}
