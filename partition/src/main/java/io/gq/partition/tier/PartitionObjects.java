package io.gq.partition.tier;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.objects.ArchivedObjectException;
import io.gq.core.objects.ObjectStore;
import io.gq.partition.log.Crc;
import io.gq.partition.tier.ExtentFooter.Chunk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The objects of one partition. Every method may wait for the store, and its errors name the object: STORAGE_ERROR if it is missing,
 * corrupt or archived, and NOT_READY if the store has failed. Thread-safe.
 *
 * @param store the cluster's part of the object store
 */
public record PartitionObjects(ObjectStore store, TopicId topic, int partition, TierMetrics metrics) {

    private static final String ARCHIVED = "is archived, and cannot be read until it is retrieved";

    /** Smaller requests would spend most of their time waiting for the first byte. */
    private static final int CHECK_REQUEST_BYTES = 8 << 20;

    /** The names of all objects of the topic start with it. */
    public static String prefixOf(TopicId topic) {
        return topic.value() + "/";
    }

    private String prefix() {
        return prefixOf(topic) + partition + "/";
    }

    public String locationOf(ExtentName name) {
        return store.locationOf(prefix() + name);
    }

    public void put(ExtentName name, ByteBuffer content) {
        try {
            store.put(prefix() + name, content);
            metrics.uploaded(content.remaining());
        } catch (IOException e) {
            throw failed(TierMetrics.Operation.UPLOAD, "Cannot upload " + locationOf(name), e);
        }
    }

    public void delete(ExtentName name) {
        try {
            store.delete(prefix() + name);
            metrics.deleted();
        } catch (IOException e) {
            throw failed(TierMetrics.Operation.DELETE, "Cannot delete " + locationOf(name), e);
        }
    }

    /** Visits the extents in the store, in no particular order. */
    public void list(BiConsumer<ExtentName, ObjectStore.Entry> visitor) {
        String prefix = prefix();
        try {
            store.list(
                    prefix,
                    entry -> ExtentName.parse(entry.name().substring(prefix.length()))
                            .ifPresent(name -> visitor.accept(name, entry)));
        } catch (IOException e) {
            throw failed(TierMetrics.Operation.READ, "Cannot list " + store.locationOf(prefix), e);
        }
    }

    /** Returns why a listed object cannot serve its extent, as a sentence. */
    public Optional<String> damageIn(ObjectStore.@Nullable Entry listed, Extent extent) {
        String problem;
        if (listed == null) {
            problem = "is missing";
        } else if (listed.bytes() != extent.objectBytes()) {
            problem = "has " + listed.bytes() + " bytes instead of " + extent.objectBytes();
        } else if (listed.availability() == ObjectStore.Availability.ARCHIVED) {
            problem = ARCHIVED;
        } else {
            return Optional.empty();
        }
        return Optional.ofNullable(unusable(extent.name(), problem).getMessage());
    }

    /** Returns why the object cannot serve its extent, after downloading it. */
    public Optional<String> damageAnywhere(Extent extent) {
        return damageBetween(extent, extent.firstOffset(), extent.endOffset());
    }

    /** Returns why the object cannot serve a range of offsets. It checks the size, and downloads the footer and the range's chunks. */
    public Optional<String> damageBetween(Extent extent, long fromOffset, long toOffset) {
        try {
            byte[] end = get(extent.name(), extent.batchBytes(), extent.footerBytes() + 1);
            if (end.length != extent.footerBytes()) {
                throw unusable(extent.name(), "does not have its size of " + extent.objectBytes() + " bytes");
            }
            checkChunks(
                    extent,
                    decodeFooter(extent, end).from(fromOffset).stream()
                            .filter(chunk -> chunk.firstOffset() < toOffset)
                            .toList());
            return Optional.empty();
        } catch (BrokerException e) {
            if (e.code() != ErrorCode.STORAGE_ERROR) {
                throw e; // a failure of the store says nothing about the object
            }
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void checkChunks(Extent extent, List<Chunk> chunks) {
        int first = 0;
        for (int next = 1; next <= chunks.size(); next++) {
            if (next == chunks.size()
                    || chunks.get(next).position() - chunks.get(first).position() >= CHECK_REQUEST_BYTES) {
                var unused = batches(extent, chunks.subList(first, next));
                first = next;
            }
        }
    }

    public ExtentFooter footer(Extent extent) {
        return decodeFooter(extent, read(extent.name(), extent.batchBytes(), extent.footerBytes()));
    }

    private ExtentFooter decodeFooter(Extent extent, byte[] footer) {
        check(extent.name(), extent.batchBytes(), ByteBuffer.wrap(footer), extent.footerCrc());
        try {
            return ExtentFooter.decode(footer);
        } catch (IllegalArgumentException e) {
            throw unusable(extent.name(), "cannot be decoded: " + e.getMessage());
        }
    }

    /** Reads consecutive chunks with one request. */
    public List<ByteBuffer> batches(Extent extent, List<Chunk> chunks) {
        int start = chunks.get(0).position();
        ByteBuffer bytes = ByteBuffer.wrap(read(
                extent.name(), start, chunks.stream().mapToInt(Chunk::bytes).sum()));
        List<ByteBuffer> contents = new ArrayList<>();
        for (Chunk chunk : chunks) {
            ByteBuffer content = bytes.slice(chunk.position() - start, chunk.bytes());
            check(extent.name(), chunk.position(), content, chunk.crc());
            contents.add(content);
        }
        return contents;
    }

    private byte[] get(ExtentName name, int position, int length) {
        try {
            return store.get(prefix() + name, position, length).orElseThrow(() -> unusable(name, "is missing"));
        } catch (ArchivedObjectException e) {
            throw unusable(name, ARCHIVED);
        } catch (IOException e) {
            throw failed(TierMetrics.Operation.READ, "Cannot read " + locationOf(name), e);
        }
    }

    private byte[] read(ExtentName name, int position, int length) {
        byte[] bytes = get(name, position, length);
        metrics.downloaded(bytes.length);
        if (bytes.length != length) {
            throw unusable(name, "is truncated: it ends before position " + (position + length));
        }
        return bytes;
    }

    private void check(ExtentName name, int position, ByteBuffer content, int crc) {
        if (Crc.of(content) != crc) {
            throw unusable(
                    name,
                    "is corrupt: the " + content.remaining() + " bytes at position " + position
                            + " fail their checksum");
        }
    }

    private BrokerException unusable(ExtentName name, String problem) {
        metrics.failed(TierMetrics.Operation.READ);
        return new BrokerException(ErrorCode.STORAGE_ERROR, "The object " + locationOf(name) + " " + problem + ".");
    }

    /** The message of a file system's exception is often only the path. */
    private BrokerException failed(TierMetrics.Operation operation, String what, IOException cause) {
        metrics.failed(operation);
        return new BrokerException(
                ErrorCode.NOT_READY,
                what + ": " + (cause instanceof FileSystemException ? cause.toString() : cause.getMessage()),
                cause);
    }
}
