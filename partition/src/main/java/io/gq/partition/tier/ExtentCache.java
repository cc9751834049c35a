package io.gq.partition.tier;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.io.StorageFiles;
import io.gq.partition.tier.ExtentFooter.Chunk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker's cache of footers, on the heap, and of chunks, on its disk. No method waits for the object store: a miss starts a load and
 * throws a {@link NotLocalException}, and a failed load a {@link RemoteReadException}. Thread-safe.
 */
public final class ExtentCache implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(ExtentCache.class);
    private static final int READ_AHEAD_CHUNKS_MAX = 24;

    /** @param position within the object */
    private record Key(TopicId topic, int partition, ExtentName name, int position) {

        Key(PartitionObjects objects, Extent extent, int position) {
            this(objects.topic(), objects.partition(), extent.name(), position);
        }
    }

    private final CacheFile file;
    private final LoadCache<Key, ExtentFooter> footers;
    private final LoadCache<Key, CachedChunk> chunks;
    private final int readAheadMax;

    /** @param threads wait for the store, and grow as needed */
    public ExtentCache(StorageFiles files, Path path, long bytesMax, Executor threads, LongSupplier nanoClock)
            throws IOException {
        LoadQueue queue = new LoadQueue(threads);
        this.file = new CacheFile(files, path, bytesMax);
        this.footers = new LoadCache<>(queue, nanoClock, footer -> true);
        this.chunks = new LoadCache<>(queue, nanoClock, CachedChunk::isPresent);
        this.readAheadMax = (int) Math.min(READ_AHEAD_CHUNKS_MAX, file.capacity() / ExtentWriter.CHUNK_BYTES / 4);
    }

    public ExtentFooter footer(PartitionObjects objects, Extent extent) {
        return footers.get(new Key(objects, extent, 0), extent.footerBytes(), logged(() -> objects.footer(extent)));
    }

    /** Returns the footer if it is cached. Otherwise it may load it, and then runs {@code then}. */
    public @Nullable ExtentFooter prefetchFooter(PartitionObjects objects, Extent extent, Runnable then) {
        return footers.prefetch(
                new Key(objects, extent, 0), extent.footerBytes(), logged(() -> objects.footer(extent)), then);
    }

    /** @param readAhead what the first reader of this chunk's predecessor was given; it grows while a reader proceeds in order */
    public void prefetch(PartitionObjects objects, Extent extent, Chunk chunk, int readAhead) {
        var unused = chunks.prefetch(
                new Key(objects, extent, chunk.position()),
                chunk.bytes(),
                loader(objects, extent, chunk, 4 * readAhead),
                () -> {});
    }

    /**
     * Reads whole batches of the chunk, starting with the one that contains the offset. Reads the disk.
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
            CachedChunk cached = chunks.get(key, chunk.bytes(), loader(objects, extent, chunk, 1));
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

    private Supplier<CachedChunk> loader(PartitionObjects objects, Extent extent, Chunk chunk, int readAhead) {
        return logged(() -> {
            try {
                return CachedChunk.store(file, objects.batches(extent, chunk), Math.min(readAheadMax, readAhead));
            } catch (IOException e) {
                objects.metrics().failed(TierMetrics.Operation.READ);
                throw cacheFailed(e);
            }
        });
    }

    /** A queue or a route has no caller to report the failure to. */
    private static <T> Supplier<T> logged(Supplier<T> load) {
        return () -> {
            try {
                return load.get();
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
