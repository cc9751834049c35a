package io.gq.broker.amqp;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.gq.amqp.service.Strand;
import io.gq.controller.image.QueueImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.amqp.QueueRules;
import io.gq.core.queue.LeaseCursor;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.CorruptBatchException;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.DecodedBatch;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.service.QueueService;
import io.gq.core.service.TopicSpec;
import io.gq.core.service.WorkStream;
import io.gq.proto.v1.AmqpMessage;
import io.gq.proto.v1.AmqpRequest;
import io.gq.proto.v1.AmqpSettlement;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A queue of gq that this broker leads. */
final class ReplicatedStore implements QueueStore {

    /** The worker as which it leases the messages beyond the length limit. */
    private static final String TRIMMER = "x-max-length";

    private static final int LEASE_RECORDS_MAX = 1_000;
    private static final int LEASE_BYTES_MAX = 256 << 10;
    private static final Duration CREDIT_LIFETIME = Duration.ofMinutes(1);
    private static final Duration APPEND_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration TICK = Duration.ofSeconds(1);

    private final AmqpContext context;
    private final Strand strand;
    private final QueueRef.Replicated queue;
    private final QueueImage image;
    private final TopicSpec topic;
    private final PromptLetters letters;
    private final Set<StreamFeed> feeds = new LinkedHashSet<>();
    private CompletableFuture<Void> trimmed = completedFuture(null);
    private long appending;

    ReplicatedStore(AmqpContext context, Strand strand, QueueRef.Replicated queue) {
        this.context = context;
        this.strand = strand;
        this.queue = queue;
        this.image = queue.placed().queue();
        this.letters = new PromptLetters(context, strand, image);
        this.topic = new TopicSpec(Optional.of(queue.placed().topic().id()), "");
    }

    @Override
    public CompletableFuture<OptionalLong> append(ByteString bytes) {
        ByteBuffer batch =
                ByteBuffer.wrap(bytes.toByteArray()); // the service modifies it, and a retry needs the original
        QueueRules rules = queue.rules();
        if (rules.lengthMax().isEmpty()) {
            return produce(batch).thenApply(stored -> OptionalLong.empty());
        }
        int count = RecordBatch.at(batch, 0).recordsCount();
        long room = rules.rejectsWhenFull() ? Math.max(0, rules.lengthMax().getAsLong() - ready() - appending) : count;
        if (count > room) {
            return completedFuture(OptionalLong.of(room));
        }
        CompletableFuture<?> produced = produce(batch);
        appending += count;
        return produced.whenCompleteAsync((stored, failure) -> appending -= count, strand)
                .thenCompose(stored -> trim())
                .thenApply(done -> OptionalLong.empty());
    }

    private CompletableFuture<?> produce(ByteBuffer batch) {
        long[] ttlsMs = hasDeadLetterExchange() ? timesToLiveMs(batch) : new long[0];
        CompletableFuture<?> produced = context.produce().produce(AmqpContext.BROKER, topic, 0, batch, APPEND_TIMEOUT);
        if (ttlsMs.length > 0) {
            var unused = produced.thenRunAsync(() -> LongStream.of(ttlsMs).forEach(letters::expireAfter), strand);
        }
        return produced;
    }

    private boolean hasDeadLetterExchange() {
        return queue.rules().deadLetterExchange() != null;
    }

    private static long[] timesToLiveMs(ByteBuffer batch) {
        return DecodeGate.call(() -> DecodedBatch.of(RecordBatch.at(batch, 0)).stream()
                .flatMapToLong(record -> BrokerHeaders.orNone(record.headers()).timeToLiveMs().stream())
                .distinct()
                .toArray());
    }

    /** Drops the oldest messages beyond the length limit, one round at a time. A later round makes up for one that fails. */
    private CompletableFuture<Void> trim() {
        if (queue.rules().lengthMax().isPresent() && !queue.rules().rejectsWhenFull()) {
            trimmed = trimmed.thenComposeAsync(earlier -> dropExcess(), strand).exceptionally(failure -> null);
        }
        return trimmed;
    }

    private CompletableFuture<Void> dropExcess() {
        long excess = ready() - queue.rules().lengthMax().orElseThrow();
        if (excess <= 0) {
            return completedFuture(null);
        }
        return lease(TRIMMER, (int) Math.min(excess, LEASE_RECORDS_MAX))
                .thenCompose(oldest -> oldest.isEmpty()
                        ? completedFuture(null)
                        : settle(
                                        oldest.stream()
                                                .map(range -> new Settlement(
                                                        Settlement.Kind.REJECT,
                                                        0,
                                                        range.from(),
                                                        range.to(),
                                                        range.token(),
                                                        Duration.ZERO,
                                                        DeadLetterExchange.OVERFLOWED))
                                                .toList(),
                                        false)
                                .thenComposeAsync(dropped -> dropExcess(), strand));
    }

    @Override
    public Feed feed(HostLink link, AmqpRequest.Subscribe subscribe, Sink sink) {
        StreamFeed feed = new StreamFeed(sink);
        feed.stream = context.queues()
                .service()
                .subscribe(
                        AmqpContext.BROKER,
                        queue.name(),
                        request(subscribe.getWorker(), subscribe.getCall(), LEASE_RECORDS_MAX),
                        CREDIT_LIFETIME,
                        feed);
        feeds.add(feed);
        return feed;
    }

    @Override
    public CompletableFuture<List<AmqpMessage>> take(HostLink link, String worker) {
        return lease(worker, 1)
                .thenComposeAsync(
                        leased -> {
                            List<AmqpMessage> messages = decode(leased);
                            return messages.isEmpty() && !leased.isEmpty()
                                    ? take(link, worker)
                                    : completedFuture(messages);
                        },
                        strand);
    }

    private CompletableFuture<List<Leased>> lease(String worker, int records) {
        return context.queues()
                .service()
                .lease(AmqpContext.BROKER, queue.name(), request(worker, 0, records), Duration.ZERO)
                .thenApply(QueueService.Lease::records);
    }

    private static LeaseRequest request(String worker, long call, int records) {
        return new LeaseRequest(worker, call, records, LEASE_BYTES_MAX, Set.of(), Set.of(), false);
    }

    /** Settles the offsets that yield no message. */
    private List<AmqpMessage> decode(List<Leased> ranges) {
        List<AmqpMessage> messages = new ArrayList<>();
        List<Settlement> others = new ArrayList<>();
        String name = queue.rules().name(queue.name());
        for (Leased range : ranges) {
            LeaseCursor cursor = new LeaseCursor(0, range.from(), range.to(), range.token(), others::add);
            for (RecordBatch batch : RecordBatches.in(range.batches())) {
                try {
                    DecodeGate.run(() -> cursor.read(
                            batch,
                            batch.control() ? List.of() : DecodedBatch.of(batch).between(cursor.next(), range.to()),
                            record -> messages.add(MessageRecords.read(record, name)
                                    .setToken(range.token())
                                    .setRedelivered(range.attempts() > 0)
                                    .build())));
                } catch (CorruptBatchException e) {
                    cursor.fail(cursor.end(batch), "The record cannot be decoded: " + e.getMessage());
                } catch (BrokerException e) {
                    break; // the broker is busy
                }
            }
            cursor.release();
        }
        if (!others.isEmpty()) {
            var unused =
                    completedFuture(others).thenCompose(all -> settle(all, false)); // otherwise their leases expire
        }
        return messages;
    }

    @Override
    public CompletableFuture<Void> settle(AmqpRequest.Settle settle) {
        CompletableFuture<Void> settled = settle(
                settle.getSettlementsList().stream()
                        .map(ReplicatedStore::settlement)
                        .toList(),
                settle.getDeferrable());
        if (settle.getDeferrable()) {
            return settled;
        }
        boolean rejects = hasDeadLetterExchange()
                && settle.getSettlementsList().stream()
                        .anyMatch(settlement -> settlement.getKind() == AmqpSettlement.Kind.KIND_REJECT);
        return settled.thenComposeAsync(
                done -> rejects ? CompletableFuture.allOf(trim(), letters.pass()) : trim(), strand);
    }

    private CompletableFuture<Void> settle(List<Settlement> settlements, boolean deferrable) {
        return context.queues().settle(image, settlements, deferrable).thenAccept(failures -> {
            for (BrokerException failure : failures) {
                if (failure != null && failure.code() != ErrorCode.LEASE_LOST) {
                    throw failure;
                }
            }
        });
    }

    private static Settlement settlement(AmqpSettlement given) {
        Settlement.Kind kind = switch (given.getKind()) {
            case KIND_ACKNOWLEDGE -> Settlement.Kind.ACKNOWLEDGE;
            case KIND_REQUEUE -> Settlement.Kind.RETRY;
            case KIND_REJECT -> Settlement.Kind.REJECT;
            case KIND_RELEASE -> Settlement.Kind.RELEASE;
            case KIND_RENEW -> Settlement.Kind.EXTEND;
            case KIND_UNRECEIVED ->
                given.getFromOffset() == 0 ? Settlement.Kind.UNRECEIVED : Settlement.Kind.UNRECEIVED_AFTER;
            case KIND_UNSPECIFIED, UNRECOGNIZED ->
                throw new BrokerException(ErrorCode.UNSUPPORTED_VERSION, "The settlement has an unknown kind.");
        };
        String cause = kind == Settlement.Kind.REJECT
                ? DeadLetterExchange.REJECTED
                : kind == Settlement.Kind.RETRY ? "a consumer requeued it" : "";
        return new Settlement(
                kind,
                0,
                given.getFromOffset(),
                given.getToOffset(),
                given.getToken(),
                kind == Settlement.Kind.EXTEND ? QueueRules.LEASE : Duration.ZERO,
                cause);
    }

    @Override
    public CompletableFuture<Long> purge() {
        return context.queues().service().purge(AmqpContext.BROKER, queue.name(), 0);
    }

    @Override
    public long ready() {
        return context.queues().depth(image).pending();
    }

    @Override
    public long delayed() {
        return context.queues().depth(image).delayed();
    }

    @Override
    public Optional<Duration> sinceLastWorker() {
        try {
            return context.queues().workers(image).stream()
                    .filter(worker -> !worker.name().equals(TRIMMER))
                    .map(worker -> worker.leased() > 0
                            ? Duration.ZERO
                            : Objects.requireNonNullElse(worker.sinceLastPoll(), Duration.ZERO))
                    .min(Comparator.naturalOrder());
        } catch (BrokerException e) {
            return Optional.of(Duration.ZERO); // only its leader can tell that it is unused
        }
    }

    /** The leases outlive the link, because their broker may open another. */
    @Override
    public void closed(HostLink link) {}

    @Override
    public long tick() {
        feeds.forEach(StreamFeed::renewCredit);
        if (trimmed.isDone()) {
            var unused = trim(); // clients of other protocols append too
        }
        return TICK.toNanos();
    }

    @Override
    public void close() {}

    /** Passes a worker's stream on to a consumer. */
    private final class StreamFeed implements Feed, WorkStream.Receiver {
        private final Sink sink;
        private final AtomicInteger undecoded = new AtomicInteger();
        private @Nullable WorkStream stream;
        private volatile long bytesMax;
        private final AtomicLong sentBytes = new AtomicLong();
        private long messagesMax;

        /** The stream counts offsets, including those that yield no message. */
        private long skippedOffsets;

        StreamFeed(Sink sink) {
            this.sink = sink;
        }

        @Override
        public void credit(AmqpRequest.Credit credit) {
            messagesMax = credit.getMessages();
            bytesMax = credit.getBytes();
            renewCredit();
        }

        void renewCredit() {
            Objects.requireNonNull(stream).credit(messagesMax + skippedOffsets, 0);
        }

        @Override
        public void finish() {
            Objects.requireNonNull(stream).finish(null);
        }

        @Override
        public boolean isReady() {
            return undecoded.get() == 0 && sentBytes.get() < bytesMax;
        }

        @Override
        public void send(WorkStream.@Nullable Delivery delivery, List<WorkStream.Settled> settled) {
            if (delivery != null) {
                undecoded.incrementAndGet();
                strand.execute(() -> pass(delivery.lease().records()));
            }
        }

        private void pass(List<Leased> ranges) {
            List<AmqpMessage> messages = decode(ranges);
            skippedOffsets += ranges.stream()
                            .mapToLong(range -> range.to() - range.from())
                            .sum()
                    - messages.size();
            sentBytes.addAndGet(
                    messages.stream().mapToLong(AmqpMessage::getSerializedSize).sum());
            undecoded.decrementAndGet();
            sink.send(messages);
            renewCredit();
        }

        @Override
        public void ended(@Nullable BrokerException cause) {
            strand.execute(() -> {
                feeds.remove(this);
                sink.ended(cause);
            });
        }
    }
}
