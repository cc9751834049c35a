package io.gq.client.consumer;

import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Errors;
import io.gq.client.internal.Futures;
import io.gq.core.TopicPartition;
import io.gq.core.service.FetchService.At;
import io.gq.core.service.Isolation;
import io.gq.core.service.ReadLevel;
import io.gq.proto.v1.CommitGroupOffsetsRequest;
import io.gq.proto.v1.GroupSubscription;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * Reads records from partitions, each in offset order. The consumer follows leader changes, reconnects automatically
 * and skips gaps in the offsets.
 *
 * <p>With {@link #subscribe} it joins a consumer group: the cluster stores its membership and committed offsets, and
 * delivery is at-least-once. With {@link #assign} or {@link #assignTopics} the application tracks its own position.
 *
 * <p>This class is not thread-safe, except for {@link #wakeup}, {@link #pause}, {@link #resume},
 * {@link #drain(Duration)} and {@link #close}.
 */
public final class Consumer implements AutoCloseable {

    private final ClientRuntime runtime;
    private final ConsumerConfig config;
    private final Fetcher fetcher;
    private final StartPoint start;
    private final Subscription subscription;
    private final Poller poller;
    private final PartitionOffsets partitionOffsets;

    private Consumer(ClientRuntime runtime, ConsumerConfig config, GroupConfig groupConfig) {
        this.runtime = runtime;
        this.config = config;
        this.start = new StartPoint(
                config.start(), groupConfig.startAgo(), runtime.outside().clock());
        this.fetcher = new Fetcher(runtime, config, groupConfig.isolation(), groupConfig.rack());
        this.subscription = new Subscription(runtime, config, groupConfig, fetcher, start);
        this.poller = new Poller(fetcher, subscription, runtime.outside().nanoTime());
        this.partitionOffsets = new PartitionOffsets(runtime, config, groupConfig.isolation(), fetcher);
        runtime.adopt(this);
    }

    /**
     * Joins a consumer group and subscribes to these topics. Each partition is assigned to one member, which resumes at
     * the group's committed offset, or at its own start position if there is none.
     *
     * <p>Records returned by {@link #poll} count as processed at the next poll and are then committed automatically,
     * unless {@link Builder#commitInterval} is zero. Call {@link #commit()} before {@link #close}, or the records of
     * the last poll are redelivered. The time between polls is unlimited unless {@link Builder#progressLimit} is set.
     */
    public void subscribe(String groupName, Collection<String> topics) {
        subscribe(groupName, topics, new RebalanceListener() {});
    }

    /** Like {@link #subscribe(String, Collection)}, and notifies the listener of rebalances. */
    public void subscribe(String groupName, Collection<String> topics, RebalanceListener listener) {
        topics.forEach(Errors::checkTopic);
        subscription.join(
                groupName, GroupSubscription.newBuilder().addAllTopics(topics).build(), listener);
    }

    /**
     * Subscribes to every topic whose entire name matches the pattern, including topics created later. The pattern uses
     * RE2 syntax, which has no look-around.
     */
    public void subscribeToPattern(String groupName, String pattern, RebalanceListener listener) {
        subscription.join(
                groupName, GroupSubscription.newBuilder().setPattern(pattern).build(), listener);
    }

    /**
     * Passes each record of a subscribed consumer to the handler, with the configured {@link Builder#concurrency} and
     * {@link Builder#order}, and commits processed records automatically. Handlers have no time limit. If a handler
     * throws an exception, the record is retried with a backoff from 1 s to 1 min and blocks the records ordered after
     * it.
     *
     * <p>Blocks until {@link #drain(Duration)} or {@link #close} is called or the thread is interrupted, and the
     * running handlers have returned. While evicted records of a tiered topic cannot be read, it logs the cause and
     * waits for them.
     *
     * @throws GqException if the consumer can no longer be a member of the group
     */
    public void run(RecordHandler handler) {
        subscription.run(this, handler);
    }

    /**
     * Stops {@link #run} gracefully: no new records are started, and those in progress are completed and committed.
     * Call it from any thread except a handler's, and close the consumer afterwards.
     *
     * @return false if the timeout expired; the remaining handlers are interrupted and their records are redelivered
     */
    public boolean drain(Duration timeout) throws InterruptedException {
        return subscription.drain(timeout, poller::wakeup);
    }

    /** Suspends delivery from these partitions until {@link #resume}. They remain assigned. Thread-safe. */
    public void pause(Collection<TopicPartition> partitions) {
        partitions.forEach(tp -> fetcher.pause(tp, true));
    }

    public void resume(Collection<TopicPartition> partitions) {
        partitions.forEach(tp -> fetcher.pause(tp, false));
    }

    public Set<TopicPartition> paused() {
        return fetcher.paused();
    }

    /**
     * Commits all records returned so far, and blocks until the commit is durable.
     *
     * @throws GqException MEMBER_FENCED if a partition has been reassigned, UNKNOWN_MEMBER if the session has expired, or an availability
     *     error such as NO_QUORUM
     */
    public void commit() {
        subscription.joined().commit();
    }

    /**
     * Commits the given offsets. Each is the offset of the next record to read.
     *
     * @throws GqException as for {@link #commit()}; OFFSET_OUT_OF_RANGE if an offset is beyond the end of its partition
     */
    public void commit(Map<TopicPartition, Long> offsets) {
        GroupReading joined = subscription.joined();
        partitionOffsets.requireWritten(offsets);
        joined.commit(Map.copyOf(offsets));
    }

    /**
     * Like {@link #commit()}, but asynchronous. The future completes when the commit is durable, or fails with a
     * {@link GqException}.
     */
    public CompletableFuture<Void> commitAsync() {
        return subscription.joined().commitAsync();
    }

    /**
     * Like {@link #commit(Map)}, but does not wait for the commit, and stores application metadata with each offset.
     *
     * @throws GqException OFFSET_OUT_OF_RANGE if an offset is beyond the end of its partition
     */
    public CompletableFuture<Void> commitAsync(Map<TopicPartition, CommittedOffset> offsets) {
        GroupReading joined = subscription.joined();
        Map<TopicPartition, Long> plain = new HashMap<>();
        offsets.forEach((tp, offset) -> plain.put(tp, offset.offset()));
        partitionOffsets.requireWritten(plain);
        return joined.commitAsync(Map.copyOf(offsets));
    }

    /** Returns the committed offsets and metadata of the assigned partitions, omitting those without a commit. */
    public Map<TopicPartition, CommittedOffset> committed() {
        return subscription.joined().committed();
    }

    /**
     * Replaces the assignment with these partitions, without a consumer group. Partitions that were already assigned
     * keep their position; new ones begin at the consumer's start position.
     */
    public void assign(Collection<TopicPartition> partitions) {
        fetcher.assign(Set.copyOf(partitions), Set.of(), start.at());
    }

    /**
     * Assigns all partitions of these topics, without a consumer group. Partitions added later are read from their
     * first record.
     *
     * @throws GqException UNKNOWN_TOPIC, or if metadata is unavailable for {@link ConsumerConfig#blockMax}
     */
    public void assignTopics(Collection<String> names) {
        Set<TopicPartition> all = new HashSet<>();
        for (String name : names) {
            all.addAll(partitionsOf(name));
        }
        fetcher.assign(all, Set.copyOf(names), start.at());
    }

    /**
     * Returns the partitions of a topic.
     *
     * @throws GqException UNKNOWN_TOPIC, or if metadata is unavailable for {@link ConsumerConfig#blockMax}
     */
    public List<TopicPartition> partitionsOf(String topic) {
        Errors.checkTopic(topic);
        return Futures.join(runtime.metadata().topicNow(topic, config.blockMax()), "metadata of " + topic)
                .topicPartitions();
    }

    public Set<TopicPartition> assignment() {
        return fetcher.assignment();
    }

    /**
     * Seeks to the first record at or after this offset. If the offset is beyond the end of the partition,
     * {@link #poll} throws OFFSET_OUT_OF_RANGE with the valid range.
     */
    public void seek(TopicPartition partition, long offset) {
        if (offset < 0) {
            throw new IllegalArgumentException("offset: " + offset + " (expected: >= 0)");
        }
        fetcher.seek(partition, offset, null);
    }

    public void seekToStart(Collection<TopicPartition> partitions) {
        partitions.forEach(tp -> fetcher.seek(tp, -1, new At.Earliest()));
    }

    /** Seeks to the end of these partitions, so that only new records are returned. */
    public void seekToEnd(Collection<TopicPartition> partitions) {
        partitions.forEach(tp -> fetcher.seek(tp, -1, new At.Latest()));
    }

    /** Seeks to the first record at or after this timestamp, or to the end if there is none. */
    public void seekToTime(Collection<TopicPartition> partitions, long timestampMs) {
        partitions.forEach(tp -> fetcher.seek(tp, -1, new At.Timestamp(timestampMs)));
    }

    /**
     * Returns the available records, in offset order within each partition, waiting up to the timeout for the first.
     * The list is empty if none arrived.
     *
     * @throws GqException if a partition cannot be read any further; thrown after all earlier records have been
     *     returned, and on every poll until a seek. If an object of a tiered topic is missing or corrupt, STORAGE_ERROR
     *     takes the place of an empty list, and later polls continue with its records once it is restored
     */
    public List<ConsumedRecord> poll(Duration timeout) {
        return poll(timeout, config.pollRecordsMax());
    }

    /** Like {@link #poll(Duration)}, but returns at most {@code recordsMax} records. */
    public List<ConsumedRecord> poll(Duration timeout, int recordsMax) {
        return poller.poll(timeout, Math.min(recordsMax, config.pollRecordsMax()));
    }

    /**
     * Returns the records as a reactive stream for a single subscriber. The stream takes over polling; close the
     * consumer when the subscriber has finished.
     */
    public Flow.Publisher<ConsumedRecord> publisher() {
        return new ConsumerPublisher(this, runtime.outside().threads().named("gq-consumer-publisher"));
    }

    /**
     * Returns the offset of the next record to be returned.
     *
     * @throws GqException if the position cannot be determined within {@link ConsumerConfig#blockMax}
     */
    public long position(TopicPartition partition) {
        return partitionOffsets.position(partition);
    }

    /** Returns the position of each assigned partition whose position is known. Does not block. */
    public Map<TopicPartition, Long> positions() {
        return partitionOffsets.positions();
    }

    /** For internal use; call {@link io.gq.client.producer.TransactionalProducer#sendOffsets(Consumer)} instead. */
    public CommitGroupOffsetsRequest transactionalCommit(Map<TopicPartition, Long> offsets) {
        return subscription.transactionalCommit(offsets);
    }

    /** Returns the high watermark reported by the last fetch. The current one may be higher. */
    public long highWatermark(TopicPartition partition) {
        return fetcher.highWatermark(partition);
    }

    /** Returns the first retained offset of each partition. */
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions) {
        return partitionOffsets.find(partitions, new At.Earliest(), config.level());
    }

    /**
     * Returns the end of each partition, at the consumer's read level. With READ_COMMITTED isolation, a partition ends
     * where its oldest open transaction starts.
     */
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return endOffsets(partitions, config.level());
    }

    /** Returns the end offsets at the given read level. LINEARIZABLE includes every record acknowledged earlier. */
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions, ReadLevel level) {
        return partitionOffsets.find(partitions, new At.Latest(), level);
    }

    /** Finds the first record at or after the given timestamp in each partition. */
    public Map<TopicPartition, FoundOffset> offsetsForTimes(Map<TopicPartition, Long> timestampsMs) {
        return partitionOffsets.forTimes(timestampsMs);
    }

    /** Causes a blocked {@link #poll}, or else the next one, to return immediately. Thread-safe. */
    public void wakeup() {
        poller.wakeup();
    }

    boolean closed() {
        return poller.closed();
    }

    @Override
    public void close() {
        poller.close();
        subscription.close();
        fetcher.close();
        runtime.release(this);
    }

    /** Configures and creates a consumer. */
    public static final class Builder {
        private final ClientRuntime runtime;
        private OffsetReset start = ConsumerConfig.DEFAULT.start();
        private OffsetReset reset = ConsumerConfig.DEFAULT.reset();
        private ReadLevel level = ConsumerConfig.DEFAULT.level();
        private Isolation isolation = GroupConfig.DEFAULT.isolation();
        private boolean followerReads = ConsumerConfig.DEFAULT.followerReads();
        private int pollRecordsMax = ConsumerConfig.DEFAULT.pollRecordsMax();
        private int fetchBytes = ConsumerConfig.DEFAULT.fetchBytes();
        private int partitionBytes = ConsumerConfig.DEFAULT.partitionBytes();
        private int fetchBytesMin = ConsumerConfig.DEFAULT.fetchBytesMin();
        private Duration fetchWait = ConsumerConfig.DEFAULT.fetchWait();
        private Duration blockMax = ConsumerConfig.DEFAULT.blockMax();
        private Duration commitInterval = GroupConfig.DEFAULT.commitInterval();
        private String instanceId = GroupConfig.DEFAULT.instanceId();
        private String rack = GroupConfig.DEFAULT.rack();
        private Duration session = GroupConfig.DEFAULT.session();
        private int concurrency = GroupConfig.DEFAULT.concurrency();
        private HandlerOrder order = GroupConfig.DEFAULT.order();
        private @Nullable Duration progress = GroupConfig.DEFAULT.progress();
        private @Nullable Duration startAgo = GroupConfig.DEFAULT.startAgo();

        /** For internal use; call {@link io.gq.client.GqClient#consumer()} instead. */
        public Builder(ClientRuntime runtime) {
            this.runtime = runtime;
        }

        /**
         * Sets the start position for newly assigned partitions: EARLIEST (the default) or LATEST. In a group it
         * applies only to partitions without a committed offset, and FAIL makes {@link Consumer#poll} throw
         * OFFSET_OUT_OF_RANGE for them.
         */
        public Builder start(OffsetReset where) {
            start = where;
            startAgo = null;
            return this;
        }

        /** Sets the start position to the first record that is no older than the given duration. */
        public Builder start(Duration ago) {
            startAgo = ago;
            return this;
        }

        /** Sets the policy for a position that retention has already deleted. The default is EARLIEST. */
        public Builder reset(OffsetReset policy) {
            reset = policy;
            return this;
        }

        /** Sets the consistency level of reads. The default is COMMITTED. */
        public Builder level(ReadLevel readLevel) {
            level = readLevel;
            return this;
        }

        /** Sets whether records of open and aborted transactions are returned. The default is READ_COMMITTED. */
        public Builder isolation(Isolation transactions) {
            isolation = transactions;
            return this;
        }

        /** Prefers followers to leaders if the read level allows it. The default is false. */
        public Builder followerReads(boolean yes) {
            followerReads = yes;
            return this;
        }

        /** Sets the maximum number of records per poll. The default is 1,000. */
        public Builder pollRecordsMax(int records) {
            pollRecordsMax = records;
            return this;
        }

        /** Sets the maximum size of a fetch response. The default is 8 MB. */
        public Builder fetchBytes(int bytes) {
            fetchBytes = bytes;
            return this;
        }

        /** Sets the maximum bytes per partition in a fetch response. The default is 1 MB. */
        public Builder partitionBytes(int bytes) {
            partitionBytes = bytes;
            return this;
        }

        /** Sets the minimum bytes that a fetch waits for, up to {@link #fetchWait}. The default is 1. */
        public Builder fetchBytesMin(int bytes) {
            fetchBytesMin = bytes;
            return this;
        }

        /** Sets how long a broker holds a fetch while waiting for records. The default is 500 ms. */
        public Builder fetchWait(Duration time) {
            fetchWait = time;
            return this;
        }

        /** Sets how long a call may block to look up metadata, offsets or a position. The default is 10 s. */
        public Builder blockMax(Duration time) {
            blockMax = time;
            return this;
        }

        /** Sets the auto-commit interval in a group. The default is 1 s; zero disables auto-commit. */
        public Builder commitInterval(Duration time) {
            commitInterval = time;
            return this;
        }

        /**
         * Enables static membership with an id that is unique in the group. A consumer that restarts within its session
         * timeout keeps its partitions without a rebalance.
         */
        public Builder instanceId(String id) {
            instanceId = id;
            return this;
        }

        /**
         * Sets the consumer's rack. It reads from replicas in that rack if the read level allows it, and a group
         * prefers to assign it partitions that have a replica there.
         */
        public Builder rack(String name) {
            rack = name;
            return this;
        }

        /** Sets the session timeout, after which a group removes an unresponsive member. The default is 10 s. */
        public Builder session(Duration time) {
            session = time;
            return this;
        }

        /**
         * Sets the maximum time between polls in a group. A consumer that exceeds it loses its partitions and rejoins
         * at its next poll. By default there is no limit.
         */
        public Builder progressLimit(Duration time) {
            progress = time;
            return this;
        }

        /** Sets how many records {@link Consumer#run} processes concurrently. The default is 8. */
        public Builder concurrency(int handlers) {
            concurrency = handlers;
            return this;
        }

        /** Sets the ordering that {@link Consumer#run} preserves. The default is PARTITION. */
        public Builder order(HandlerOrder kept) {
            order = kept;
            return this;
        }

        public Consumer build() {
            return new Consumer(
                    runtime,
                    new ConsumerConfig(
                            start,
                            reset,
                            level,
                            followerReads,
                            pollRecordsMax,
                            fetchBytes,
                            partitionBytes,
                            fetchBytesMin,
                            fetchWait,
                            blockMax),
                    new GroupConfig(
                            commitInterval,
                            instanceId,
                            rack,
                            session,
                            concurrency,
                            order,
                            progress,
                            startAgo,
                            isolation));
        }
    }
}
