package io.gq.cli.mirror;

import io.gq.core.TopicPartition;
import io.gq.core.record.Record;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares a range of a partition with its copy, record by record: offset, timestamp, key, value and headers.
 *
 * <p>The source may have compacted records away since they were copied. Such a record is harmless if a later one has its
 * key. Otherwise the source has also removed the key's tombstone, and the copy would bring a deleted key back.
 */
final class Comparison {

    /** One side of the comparison. */
    interface Log {
        /** Returns the records of a range in order, then null. Skips what retention has deleted. */
        Supplier<@Nullable Record> read(long from, long to);

        long start();

        long end();
    }

    /** @param missedTombstone whether the copy has a value for a key that the source has deleted */
    record Result(long records, boolean missedTombstone) {}

    private final TopicPartition partition;
    private final Log source;
    private final Log copy;
    private final int keysMax;
    private final MessageDigest sha256 = sha256();

    /** Below this offset, retention has deleted the records on one of the sides. */
    private long floor;

    /** @param keysMax bounds the memory; more keys than this are checked in several passes */
    Comparison(TopicPartition partition, Log source, Log copy, int keysMax) {
        this.partition = partition;
        this.source = source;
        this.copy = copy;
        this.keysMax = keysMax;
    }

    /**
     * @param checkKeys whether to look for missed tombstones
     * @throws BrokerException SOURCE_DIVERGED at the first difference
     */
    Result run(long from, long to, boolean compacted, boolean checkKeys) {
        return run(from, to, compacted, new RemovedKeys(checkKeys && compacted, 0, 0));
    }

    private Result run(long from, long to, boolean compacted, RemovedKeys keys) {
        long records = merge(from, to, compacted, keys);
        if (keys.overflowed) {
            boolean missed = run(from, to, true, keys.half(0)).missedTombstone()
                    || run(from, to, true, keys.half(1)).missedTombstone();
            return new Result(records, missed);
        }
        if (!keys.offsets.isEmpty()) {
            Supplier<@Nullable Record> later = source.read(to, source.end());
            for (Record record = later.get(); record != null && !keys.offsets.isEmpty(); record = later.get()) {
                keys.superseded(record);
            }
        }
        return new Result(records, !keys.offsets.isEmpty() && !expired(Collections.max(keys.offsets.values())));
    }

    private long merge(long from, long to, boolean compacted, RemovedKeys keys) {
        Supplier<@Nullable Record> originals = source.read(from, to);
        Supplier<@Nullable Record> copies = copy.read(from, to);
        Record original = originals.get();
        Record copied = copies.get();
        long records = 0;
        while (original != null || copied != null) {
            if (copied == null || (original != null && original.offset() < copied.offset())) {
                requireExpired(original.offset(), "is missing in the copy");
                original = originals.get();
                continue;
            }
            keys.superseded(copied);
            if (original != null && original.offset() == copied.offset()) {
                if (!original.equals(copied)) {
                    throw Divergence.differs(partition, copied.offset(), "differs between the source and the copy");
                }
                records++;
                original = originals.get();
            } else if (compacted) {
                keys.removed(copied);
            } else {
                requireExpired(copied.offset(), "is in the copy, but not in the source");
            }
            copied = copies.get();
        }
        return records;
    }

    private void requireExpired(long offset, String difference) {
        if (!expired(offset)) {
            throw Divergence.differs(partition, offset, difference);
        }
    }

    private boolean expired(long offset) {
        if (offset >= floor) {
            floor = Math.max(source.start(), copy.start());
        }
        return offset < floor;
    }

    /** The keys whose latest value so far is only in the copy. It tracks those whose hash ends in the given bits. */
    private final class RemovedKeys {
        private final boolean enabled;
        private final int bits;
        private final long suffix;
        private final Map<Long, Long> offsets = new HashMap<>();
        private boolean overflowed;

        RemovedKeys(boolean enabled, int bits, long suffix) {
            this.enabled = enabled;
            this.bits = bits;
            this.suffix = suffix;
        }

        RemovedKeys half(long bit) {
            return new RemovedKeys(true, bits + 1, suffix | (bit << bits));
        }

        void removed(Record record) {
            if (!enabled || overflowed || record.key() == null || record.value() == null) {
                return;
            }
            long hash = hash(record.key());
            if ((hash & ((1L << bits) - 1)) == suffix) {
                offsets.put(hash, record.offset());
            }
            if (offsets.size() > keysMax) {
                overflowed = true;
                offsets.clear();
            }
        }

        void superseded(Record record) {
            if (!offsets.isEmpty() && record.key() != null) {
                offsets.remove(hash(record.key()));
            }
        }

        private long hash(ByteBuffer key) {
            sha256.update(key.duplicate());
            return ByteBuffer.wrap(sha256.digest()).getLong();
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
