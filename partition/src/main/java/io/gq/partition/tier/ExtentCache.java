package io.gq.partition.tier;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.io.StorageFiles;
import io.gq.core.time.Scheduler;
import io.gq.partition.tier.ExtentFooter.Chunk;
import io.gq.partition.tier.RemoteReadCache.Loader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker's cache of footers, on the heap, and of chunks, on the heap and then on its disk. No method waits for the object store: a miss starts a load and
 * throws a {@link NotLocalException}, and a failed load a {@link RemoteReadException}. Thread-safe.
 */
public final class ExtentCache implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(ExtentCache.class);
    private static final int HEAP_BYTES_MAX = 32 << 20;

    // The entries for chunks and footers take heap, so a small cache has fewer of them.
    private static final int BYTES_PER_ENTRY = 128 << 10;
    private static final int ENTRIES_MIN = 512;
    private static final int ENTRIES_MAX = 8_192;

    /** Fits on the heap together with the rest of its first and last requests. */
    private static final int READ_AHEAD_CHUNKS_MAX = 24;

    /** A request costs more CPU time than the transfer of one chunk. */
    private static final int REQUEST_CHUNKS_MAX = 4;

    /** @param position within the object */
    private record Key(TopicId topic, int partition, ExtentName name, int position) {

        Key(PartitionObjects objects, Extent extent, int position) {
            this(objects.topic(), objects.partition(), extent.name(), position);
        }
    }

    private final CacheFile file;
    private final HeapChunks heap;
    private final RemoteReadCache<Key, ExtentFooter> footers;
    private final RemoteReadCache<Key, CachedChunk> chunks;
    private final int readAheadMax;

    /** @param threads wait for the store, and grow as needed */
    public ExtentCache(
            StorageFiles files, Path path, long bytesMax, Executor threads, Scheduler scheduler, LongSupplier nanoClock)
            throws IOException {
        RemoteReadQueue queue = new RemoteReadQueue(threads);
        int entriesMax = (int) Math.max(ENTRIES_MIN, Math.min(ENTRIES_MAX, bytesMax / BYTES_PER_ENTRY));
        this.file = new CacheFile(files, path, bytesMax);
        this.heap = new HeapChunks(Math.min(HEAP_BYTES_MAX, bytesMax / 2));
        this.footers = new RemoteReadCache<>(queue, scheduler, nanoClock, entriesMax, footer -> true);
        this.chunks = new RemoteReadCache<>(queue, scheduler, nanoClock, entriesMax, CachedChunk::isPresent);
        this.readAheadMax = (int) Math.min(READ_AHEAD_CHUNKS_MAX, file.capacity() / ExtentWriter.CHUNK_BYTES / 4);
    }

    public ExtentFooter footer(PartitionObjects objects, Extent extent) {
        return footers.get(new Key(objects, extent, 0), extent.footerBytes(), footerLoader(objects, extent));
    }

    /** Returns the footer if it is cached. Otherwise it may load it, and then runs {@code then}. */
    public @Nullable ExtentFooter prefetchFooter(PartitionObjects objects, Extent extent, Runnable then) {
        Key key = new Key(objects, extent, 0);
        ExtentFooter footer = footers.cached(key);
        if (footer == null) {
            footers.prefetch(List.of(key), extent.footerBytes(), footerLoader(objects, extent), then);
        }
        return footer;
    }

    /**
     * Loads the first {@code count} of the consecutive chunks, and up to three more that the last request can include.
     *
     * @param readAhead what the reader was given by {@link #read}
     */
    public void prefetch(PartitionObjects objects, Extent extent, List<Chunk> following, int count, int readAhead) {
        for (int first = 0; first < Math.min(count, following.size()); ) {
            List<Key> keys = new ArrayList<>();
            int bytes = 0;
            for (Chunk chunk : following.subList(
                    first, Math.min(following.size(), first + Math.min(readAhead, REQUEST_CHUNKS_MAX)))) {
                Key key = new Key(objects, extent, chunk.position());
                if (!chunks.lacks(key)
                        || (bytes > 0 && bytes + chunk.bytes() > REQUEST_CHUNKS_MAX * ExtentWriter.CHUNK_BYTES)) {
                    break;
                }
                keys.add(key);
                bytes += chunk.bytes();
            }
            if (!keys.isEmpty()) {
                List<Chunk> range = following.subList(first, first + keys.size());
                chunks.prefetch(keys, bytes, chunkLoader(objects, extent, range, readAhead), () -> {});
            }
            first += Math.max(1, keys.size());
        }
    }

    /**
     * Reads whole batches of the chunk, starting with the one that contains the offset. May read the disk.
     *
     * @param bytesMax does not limit the first batch, and neither does {@code toOffset}
     * @param readAhead receives the number of following chunks to prefetch, if this is the chunk's first read
     */
    public ByteBuffer read(
            PartitionObjects objects,
            Extent extent,
            Chunk chunk,
            long offset,
            long toOffset,
            int bytesMax,
            IntConsumer readAhead) {
        Key key = new Key(objects, extent, chunk.position());
        while (true) {
            CachedChunk cached = chunks.get(key, chunk.bytes(), chunkLoader(objects, extent, List.of(chunk), 0));
            int ahead = cached.claimReadAhead();
            if (ahead > 0) {
                readAhead.accept(ahead);
            }
            try {
                ByteBuffer batches = cached.read(offset, toOffset, bytesMax);
                if (batches != null) {
                    return batches;
                }
            } catch (IOException e) {
                throw cacheFailed(e);
            }
            chunks.discard(key, cached);
        }
    }

    /** Returns why a recent read of the partition failed, unless it has succeeded since. */
    public Optional<String> recentFailure(PartitionObjects objects) {
        Predicate<Key> own =
                key -> key.partition() == objects.partition() && key.topic().equals(objects.topic());
        return footers.recentFailure(own).or(() -> chunks.recentFailure(own));
    }

    private static Loader<ExtentFooter> footerLoader(PartitionObjects objects, Extent extent) {
        return logged(awaited -> List.of(objects.footer(extent)));
    }

    /** The read-ahead grows only if the reader has to wait, because chunks that are loaded too early may be overwritten unread. */
    private Loader<CachedChunk> chunkLoader(PartitionObjects objects, Extent extent, List<Chunk> range, int readAhead) {
        return logged(awaited -> {
            List<ByteBuffer> contents = objects.batches(extent, range);
            int next = Math.min(readAheadMax, awaited.getAsBoolean() ? Math.max(1, 4 * readAhead) : readAhead);
            List<CachedChunk> stored = contents.stream()
                    .map(batches -> new CachedChunk(file, batches, readAhead > 0, next))
                    .toList();
            try {
                heap.add(stored);
            } catch (IOException e) {
                // The evicted chunks are loaded again when they are needed, so a full disk stops no reader.
                objects.metrics().failed(TierMetrics.Operation.READ);
                LOG.warn("cannot write the cache of tiered records cause=\"{}\"", e.getMessage());
            }
            return stored;
        });
    }

    /** A queue or a route has no caller to report the failure to. */
    private static <T> Loader<T> logged(Loader<T> loader) {
        return awaited -> {
            try {
                return loader.load(awaited);
            } catch (BrokerException e) {
                LOG.warn("read from the object store failed cause=\"{}\"", e.getMessage());
                throw e;
            }
        };
    }

    private static BrokerException cacheFailed(IOException cause) {
        return new BrokerException(
                ErrorCode.NOT_READY, "The cache of tiered records cannot be used: " + cause.getMessage(), cause);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
