package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.half.HalfMessageId;
import io.gq.core.record.CorruptBatchException;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.DecodedBatch;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.service.HalfMessageService;
import io.gq.core.service.HalfMessageService.Filter;
import io.gq.core.service.HalfMessageService.Undecided;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicSpec;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Deadline;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Texts;
import io.gq.gateway.records.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Lists undecided half messages, and resolves them. */
final class HalfMessagesResource {

    private static final Pattern CURSOR = Pattern.compile("(\\d{1,9})-(\\d{1,18})");
    private static final Duration LIST_TIME_MAX = Duration.ofSeconds(5);
    private static final int SHOWN_BYTES = 1 << 10;

    private enum Action {
        COMMIT,
        ROLLBACK,
        RECHECK
    }

    /** @param key of the first record, like {@code value} */
    private record Message(
            String group,
            String id,
            int partition,
            long offset,
            String state,
            long preparedMs,
            int checks,
            @Nullable Long nextCheckMs,
            int records,
            @Nullable Bytes key,
            @Nullable Bytes value) {}

    private record Query(String topic, int partition, Filter filter, long fromOffset, int limit) {}

    private record Found(List<Message> messages, @Nullable Long nextOffset) {}

    private record Selection(
            @Nullable String group, @Nullable String id) {}

    private record Resolution(String topic, int partition, HalfMessageId id, Action action) {}

    private final Cluster cluster;
    private final Call<Query, Found> list;
    private final Call<Resolution, Void> resolve;

    HalfMessagesResource(Cluster cluster) {
        this.cluster = cluster;
        list = cluster.defineRead("half-messages.list", Query.class, new TypeReference<>() {}, this::localList);
        resolve = cluster.defineWrite(
                "half-messages.resolve", Resolution.class, new TypeReference<>() {}, this::localResolve);
    }

    void register(Routes routes) {
        routes.get(
                "/topics/{topic}/half-messages",
                request -> new Listing(request).run(),
                "limit",
                "after",
                "group",
                "state");
        for (Action action : Action.values()) {
            routes.change(
                    "POST", "/topics/{topic}/partitions/{partition}/half-messages/" + Texts.label(action), request -> {
                        Selection body = request.body(Selection.class);
                        Resolution resolution = new Resolution(
                                request.path("topic"),
                                request.partition(),
                                new HalfMessageId(
                                        Inputs.required("group", body.group()), Inputs.required("id", body.id())),
                                action);
                        return cluster.atLeader(
                                request.principal(), resolution.topic(), resolution.partition(), resolve, resolution);
                    });
        }
    }

    private HalfMessageService service() {
        return cluster.local().halfMessages();
    }

    private CompletableFuture<Found> localList(Principal principal, Query query) {
        return cluster.onWorker(service()
                        .list(
                                principal,
                                TopicSpec.named(query.topic()),
                                query.partition(),
                                query.filter(),
                                query.fromOffset()))
                .thenApply(page -> new Found(
                        page.messages().stream()
                                .limit(query.limit())
                                .map(HalfMessagesResource::view)
                                .toList(),
                        page.messages().size() > query.limit()
                                ? Long.valueOf(
                                        page.messages().get(query.limit()).offset())
                                : boxed(page.nextOffset())));
    }

    /** The service would accept the rollback of a mistyped id, as that of a message which has yet to arrive. */
    private CompletableFuture<Void> localResolve(Principal principal, Resolution request) {
        HalfMessageService.Target target =
                new HalfMessageService.Target(TopicSpec.named(request.topic()), request.partition(), request.id());
        return switch (request.action()) {
            case COMMIT -> service().commit(principal, target).thenApply(offset -> null);
            case RECHECK -> service().recheck(principal, target);
            case ROLLBACK ->
                service()
                        .list(
                                principal,
                                target.topic(),
                                target.partition(),
                                new Filter(target.id().group(), target.id().id(), false),
                                0)
                        .thenCompose(page -> {
                            if (page.messages().isEmpty()) {
                                throw new BrokerException(
                                        ErrorCode.UNKNOWN_HALF_MESSAGE,
                                        "The partition has no undecided half message " + target.id() + ".");
                            }
                            return service().rollback(principal, target);
                        });
        };
    }

    private static Message view(Undecided message) {
        RecordBatch batch = RecordBatch.at(message.batch(), message.batch().position());
        Optional<Record> first = DecodeGate.call(() -> first(batch));
        return new Message(
                message.id().group(),
                message.id().id(),
                message.partition(),
                message.offset(),
                message.nextCheckMs().isPresent() ? "pending" : "dead",
                message.preparedMs(),
                message.checks(),
                boxed(message.nextCheckMs()),
                batch.recordsCount(),
                first.map(record -> Bytes.of(record.key(), SHOWN_BYTES)).orElse(null),
                first.map(record -> Bytes.of(record.value(), SHOWN_BYTES)).orElse(null));
    }

    /** A batch that its producer encoded incorrectly is still listed, so that it can be rolled back. */
    private static Optional<Record> first(RecordBatch batch) {
        try {
            return DecodedBatch.of(batch).between(batch.baseOffset(), batch.baseOffset() + 1).stream()
                    .findFirst();
        } catch (CorruptBatchException e) {
            return Optional.empty();
        }
    }

    private static @Nullable Long boxed(OptionalLong value) {
        return value.isPresent() ? value.getAsLong() : null;
    }

    /** Collects one page, partition by partition. */
    private final class Listing {
        private final Request request;
        private final TopicDescription topic;
        private final Filter filter;
        private final Deadline deadline = cluster.deadline(LIST_TIME_MAX);
        private final List<Message> items = new ArrayList<>();
        private final List<Integer> unavailable = new ArrayList<>();
        private int partition;
        private long offset;

        Listing(Request request) {
            this.request = request;
            this.filter = new Filter(
                    request.query("group", ""),
                    "",
                    !request.choice("state", "dead").isEmpty());
            this.topic = cluster.topic(request.principal(), request.path("topic"));
            String after = request.query("after", "0-0");
            Matcher cursor = CURSOR.matcher(after);
            if (!cursor.matches()) {
                throw Failures.invalidCursor(after);
            }
            partition =
                    Cluster.partition(topic, Integer.parseInt(cursor.group(1))).partition();
            offset = Long.parseLong(cursor.group(2));
        }

        CompletableFuture<Page<Message>> run() {
            return Async.repeat(this::step)
                    .thenApply(done ->
                            new Page<>(items, more() ? partition + "-" + offset : null, null, unavailable, null));
        }

        private boolean more() {
            return partition < topic.partitions().size();
        }

        private CompletableFuture<Boolean> step() {
            Query query = new Query(topic.name(), partition, filter, offset, request.limit() - items.size());
            return Async.orDuringOutage(
                            Async.attempt(() ->
                                    cluster.at(Cluster.leader(topic, partition), request.principal(), list, query)),
                            null)
                    .thenApply(found -> {
                        if (found == null) {
                            unavailable.add(partition);
                        } else {
                            items.addAll(found.messages());
                        }
                        Long next = found == null ? null : found.nextOffset();
                        partition += next == null ? 1 : 0;
                        offset = requireNonNullElse(next, 0L);
                        return more() && items.size() < request.limit() && !deadline.passed();
                    });
        }
    }
}
