package io.gq.broker.amqp;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.gq.amqp.model.DeathHistory;
import io.gq.broker.wire.Completions;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.amqp.QueueRules;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.DecodedBatch;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.proto.v1.AmqpMessage;
import io.gq.proto.v1.AmqpRequest;
import io.gq.proto.v1.AmqpSettlement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The messages of an exclusive or auto-delete queue, or of a consumer of direct replies. */
final class MemoryStore implements QueueStore {

    /** Leaves most of the broker's budget to the others if a queue's consumer has stopped. */
    private static final long BYTES_MAX = 16 << 20;

    private static final int ENTRY_BYTES = 256;
    private static final long NEVER = Long.MAX_VALUE;

    private final AmqpContext context;
    private final QueueRef queue;
    private final QueueRules rules;
    private final QueueMemory memory;
    private final DeadLetterExchange deadLetters;
    private final long originNs;
    private final NavigableSet<Entry> ready = new TreeSet<>(
            Comparator.<Entry>comparingInt(entry -> -entry.priority).thenComparingLong(entry -> entry.offset));
    private final NavigableSet<Entry> delayed = new TreeSet<>(
            Comparator.<Entry>comparingLong(entry -> entry.dueNs).thenComparingLong(entry -> entry.offset));
    private final NavigableMap<Long, Entry> leased = new TreeMap<>();
    private final Deque<MemoryFeed> feeds = new ArrayDeque<>();
    private long nextOffset;
    private long lastToken;
    private long bytes;

    /** Its times count from the store's origin. */
    private static final class Entry {
        final AmqpMessage message;
        final int priority;
        final long dueNs;
        final long expiresNs;
        long offset;
        int requeues;
        long token;

        @Nullable
        HostLink holder;

        Entry(AmqpMessage message, BrokerHeaders options, long nowNs, long offset) {
            this.message = message;
            this.priority = options.priority();
            this.dueNs = nowNs
                    + TimeUnit.MILLISECONDS.toNanos(options.deliverAfterMs().orElse(0));
            this.expiresNs = options.timeToLiveMs().isPresent()
                    ? dueNs
                            + TimeUnit.MILLISECONDS.toNanos(
                                    options.timeToLiveMs().getAsLong())
                    : NEVER;
            this.offset = offset;
        }

        long bytes() {
            return (long) ENTRY_BYTES + message.getSerializedSize();
        }
    }

    /** @param memory the budget of all such queues */
    MemoryStore(AmqpContext context, QueueRef queue, QueueMemory memory, DeadLetterExchange deadLetters) {
        this.context = context;
        this.queue = queue;
        this.rules = queue.rules();
        this.memory = memory;
        this.deadLetters = deadLetters;
        this.originNs = context.nowNs();
    }

    private long nowNs() {
        return context.nowNs() - originNs;
    }

    @Override
    public CompletableFuture<OptionalLong> append(ByteString batch) {
        long nowNs = nowNs();
        advance(nowNs);
        List<Record> records = DecodeGate.call(() -> DecodedBatch.of(RecordBatch.at(batch.asReadOnlyByteBuffer(), 0)));
        long room = rules.rejectsWhenFull()
                ? Math.max(0, rules.lengthMax().orElse(Long.MAX_VALUE) - ready.size())
                : Long.MAX_VALUE;
        if (records.size() > room) {
            return completedFuture(OptionalLong.of(room));
        }
        List<Entry> entries = new ArrayList<>();
        for (Record record : records) {
            AmqpMessage.Builder message = MessageRecords.read(record, queue.name());
            // A copy, because a slice would keep the whole batch in memory.
            message.setBody(ByteString.copyFrom(message.getBody().asReadOnlyByteBuffer()));
            entries.add(new Entry(message.build(), BrokerHeaders.orNone(record.headers()), nowNs, nextOffset++));
        }
        charge(entries.stream().mapToLong(Entry::bytes).sum());
        entries.forEach(entry -> (entry.dueNs > nowNs ? delayed : ready).add(entry));
        advance(nowNs);
        return completedFuture(OptionalLong.empty());
    }

    private void charge(long added) {
        if ((bytes > 0 && bytes + added > BYTES_MAX) || !memory.tryCharge(queue, added)) {
            throw new BrokerException(
                    ErrorCode.CONFLICT,
                    "Queue '" + queue.name() + "' is full. An exclusive or auto-delete queue holds " + BYTES_MAX
                            + " bytes, those of a user on one broker " + QueueMemory.OWNER_BYTES_MAX
                            + ", and all on one broker " + QueueMemory.BYTES_MAX + ".");
        }
        bytes += added;
    }

    private void free(Entry entry) {
        bytes -= entry.bytes();
        memory.release(queue, entry.bytes());
    }

    /** Makes due messages ready, passes them to the consumers in turn, and then applies the length limit. */
    private void advance(long nowNs) {
        while (!delayed.isEmpty() && delayed.first().dueNs <= nowNs) {
            Entry due = delayed.pollFirst();
            due.offset = nextOffset++;
            ready.add(due);
        }
        for (int idle = 0; idle < feeds.size() && hasReady(nowNs); ) {
            MemoryFeed feed = feeds.remove();
            feeds.add(feed);
            idle = feed.takeNext() ? 0 : idle + 1;
        }
        feeds.forEach(MemoryFeed::flush);
        long lengthMax =
                rules.rejectsWhenFull() ? Long.MAX_VALUE : rules.lengthMax().orElse(Long.MAX_VALUE);
        while (hasReady(nowNs) && ready.size() > lengthMax) {
            bury(ready.pollFirst(), DeathHistory.Reason.MAXLEN);
        }
    }

    /** As in RabbitMQ, a message expires only at the head of the queue. */
    private boolean hasReady(long nowNs) {
        while (!ready.isEmpty() && ready.first().expiresNs < nowNs) {
            bury(ready.pollFirst(), DeathHistory.Reason.EXPIRED);
        }
        return !ready.isEmpty();
    }

    private void bury(Entry entry, DeathHistory.Reason reason) {
        long size = entry.bytes();
        bytes -= size;
        Completions.whenDone(
                completedFuture(entry.message)
                        .thenCompose(dead -> deadLetters.publish(queue.name(), rules, dead, reason)),
                (done, failure) -> memory.release(queue, size));
    }

    private AmqpMessage lease(HostLink link) {
        Entry entry = ready.pollFirst();
        entry.holder = link;
        entry.token = ++lastToken;
        leased.put(entry.offset, entry);
        return entry.message.toBuilder()
                .setOffset(entry.offset)
                .setToken(entry.token)
                .setRedelivered(entry.requeues > 0)
                .build();
    }

    @Override
    public Feed feed(HostLink link, AmqpRequest.Subscribe subscribe, Sink sink) {
        MemoryFeed feed = new MemoryFeed(link, sink);
        feeds.add(feed);
        return feed;
    }

    @Override
    public CompletableFuture<List<AmqpMessage>> take(HostLink link, String worker) {
        advance(nowNs());
        return completedFuture(ready.isEmpty() ? List.of() : List.of(lease(link)));
    }

    @Override
    public CompletableFuture<Void> settle(AmqpRequest.Settle settle) {
        for (AmqpSettlement settlement : settle.getSettlementsList()) {
            List.copyOf(leased.subMap(settlement.getFromOffset(), settlement.getToOffset())
                            .values())
                    .stream()
                    .filter(entry -> entry.token == settlement.getToken())
                    .forEach(entry -> settle(entry, settlement.getKind()));
        }
        advance(nowNs());
        return completedFuture(null);
    }

    private void settle(Entry entry, AmqpSettlement.Kind kind) {
        switch (kind) {
            case KIND_ACKNOWLEDGE -> free(entry);
            case KIND_REJECT -> bury(entry, DeathHistory.Reason.REJECTED);
            case KIND_RELEASE -> ready.add(entry);
            case KIND_REQUEUE -> {
                if (++entry.requeues > rules.deliveryLimit().orElse(Long.MAX_VALUE)) {
                    bury(entry, DeathHistory.Reason.DELIVERY_LIMIT);
                } else {
                    ready.add(entry);
                }
            }
            case KIND_RENEW, KIND_UNRECEIVED, KIND_UNSPECIFIED, UNRECOGNIZED -> {
                return;
            }
        }
        leased.remove(entry.offset);
    }

    @Override
    public CompletableFuture<Long> purge() {
        long count = ready();
        ready.forEach(this::free);
        ready.clear();
        return completedFuture(count);
    }

    @Override
    public long ready() {
        advance(nowNs());
        return ready.size();
    }

    @Override
    public long delayed() {
        return delayed.size();
    }

    @Override
    public Optional<Duration> sinceLastWorker() {
        return Optional.empty();
    }

    @Override
    public void closed(HostLink link) {
        leased.values().stream()
                .filter(entry -> link.equals(entry.holder))
                .toList()
                .forEach(entry -> settle(entry, AmqpSettlement.Kind.KIND_REQUEUE));
        advance(nowNs());
    }

    @Override
    public long tick() {
        long nowNs = nowNs();
        advance(nowNs);
        return Math.min(
                        ready.isEmpty() ? NEVER : ready.first().expiresNs,
                        delayed.isEmpty() ? NEVER : delayed.first().dueNs)
                - nowNs;
    }

    @Override
    public void close() {
        memory.release(queue, bytes);
        bytes = 0;
        ready.clear();
        delayed.clear();
        leased.clear();
    }

    private final class MemoryFeed implements Feed {
        private final HostLink link;
        private final Sink sink;
        private List<AmqpMessage> taken = new ArrayList<>();
        private AmqpRequest.Credit credit = AmqpRequest.Credit.getDefaultInstance();
        private long sentMessages;
        private long sentBytes;

        MemoryFeed(HostLink link, Sink sink) {
            this.link = link;
            this.sink = sink;
        }

        boolean takeNext() {
            if (sentMessages >= credit.getMessages() || sentBytes >= credit.getBytes() || link.isClosed()) {
                return false;
            }
            AmqpMessage message = lease(link);
            sentMessages++;
            sentBytes += message.getSerializedSize();
            return taken.add(message);
        }

        void flush() {
            if (!taken.isEmpty()) {
                sink.send(taken);
                taken = new ArrayList<>();
            }
        }

        @Override
        public void credit(AmqpRequest.Credit totals) {
            credit = totals;
            advance(nowNs());
        }

        @Override
        public void finish() {
            if (feeds.remove(this)) {
                sink.ended(null);
            }
        }
    }
}
