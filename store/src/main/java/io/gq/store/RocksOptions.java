package io.gq.store;

import java.time.Duration;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.CompactionOptionsUniversal;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteBufferManager;

/** How RocksDB is tuned: for small, frequent flushes, for rows that are deleted in the order of insertion, and for lookups of absent keys. */
final class RocksOptions {

    private static final int CACHE_SHARD_BITS = 4;
    private static final double FILTER_AND_INDEX_SHARE = 0.7;
    private static final int FILTER_BITS_PER_KEY = 10;
    private static final int TOMBSTONE_WINDOW = 600_000;
    /** High, because such a compaction may rewrite most of the store, whereas a table passes its tombstones only once. */
    private static final int TOMBSTONE_TRIGGER = 500_000;

    private RocksOptions() {}

    /** @param natives receives the native objects, in the order of their creation */
    static Options create(RocksStateStoreConfig config, List<AutoCloseable> natives) {
        // charged with the memtables, indexes and filters too
        Cache cache = new LRUCache(config.blockCache().bytes(), CACHE_SHARD_BITS, false, FILTER_AND_INDEX_SHARE);
        WriteBufferManager memory = new WriteBufferManager(config.memtables().bytes(), cache);
        BloomFilter filter = new BloomFilter(FILTER_BITS_PER_KEY);
        TablePropertiesCollectorFactory tombstones =
                TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                        TOMBSTONE_WINDOW, TOMBSTONE_TRIGGER, 0);
        CompactionOptionsUniversal compaction = new CompactionOptionsUniversal()
                .setSizeRatio(50)
                .setMinMergeWidth(4)
                .setMaxSizeAmplificationPercent(200);
        Options options = new Options();
        natives.addAll(List.of(cache, memory, filter, tombstones, compaction, options));
        BlockBasedTableConfig table = new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setFilterPolicy(filter)
                // a cache miss then reads one block, not the filter of a whole file
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setPinTopLevelIndexAndFilter(true);
        options.setTablePropertiesCollectorFactory(List.of(tombstones));
        return options.setCreateIfMissing(true)
                .setTableFormatConfig(table)
                .setWriteBufferManager(memory)
                .setWriteBufferSize(config.memtables().bytes() / 4)
                .setMaxWriteBufferNumber(3)
                // a single writer reuses its insert position, and checkpoints are sorted
                .setAllowConcurrentMemtableWrite(false)
                // one column family today; with more, a flush must still cut all of them at one point
                .setAtomicFlush(true)
                // closing must not make durable what nobody flushed
                .setAvoidFlushDuringShutdown(true)
                .setParanoidChecks(true)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                // Each checkpoint adds a small file. Leveled compaction would rewrite the base level for every few of
                // them.
                .setCompactionStyle(CompactionStyle.UNIVERSAL)
                .setCompactionOptionsUniversal(compaction)
                .setLevel0FileNumCompactionTrigger(16)
                .setLevel0SlowdownWritesTrigger(96)
                .setLevel0StopWritesTrigger(128)
                // frees the space of deleted topics and queues on a broker that writes little
                .setPeriodicCompactionSeconds(Duration.ofDays(1).toSeconds())
                .setTargetFileSizeBase(32 << 20)
                // one flush and two compactions, so that small files are merged while a large compaction runs
                .setMaxBackgroundJobs(3)
                .setMaxOpenFiles(config.openFilesMax())
                .setMaxManifestFileSize(4 << 20)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(1 << 20)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0);
    }
}
