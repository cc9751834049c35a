package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;

import io.gq.console.http.Inputs;
import io.gq.console.http.Json;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.GroupService;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.PeerJson;
import io.gq.gateway.records.Bytes;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Consumes in a group. A response's cursor holds the offsets after its records, and sending it back commits them. */
record ConsumersResource(Cluster cluster, Membership membership, Logs logs, RecordScanner scanner) {

    private static final int RECORDS_DEFAULT = 100;
    private static final int RECORDS_MAX = 1_000;
    private static final int TOPICS_MAX = 100;
    private static final int SESSION_MS_DEFAULT = 45_000;

    private record Poll(
            @Nullable String member,
            @Nullable List<String> topics,
            @Nullable String cursor,
            @Nullable Integer max,
            int waitMs,
            @Nullable Integer sessionMs,
            @Nullable String start) {}

    private record Polled(
            List<GroupPoll.Item> items,
            String cursor,
            boolean committed,
            int partitions,
            long undecodableBatches,
            List<GroupPoll.ReadError> readErrors) {}

    private record Leave(@Nullable String member, @Nullable String cursor) {}

    private record Left(boolean committed) {}

    void register(Routes routes) {
        routes.data("/groups/{group}/poll", this::poll);
        routes.data("/groups/{group}/leave", this::leave);
    }

    private CompletableFuture<?> poll(Request request) {
        Poll body = request.body(Poll.class);
        List<String> topics =
                Inputs.required("topics", body.topics()).stream().distinct().toList();
        Inputs.range("number of topics", topics.size(), 1, TOPICS_MAX);
        GroupPoll.Query query = new GroupPoll.Query(
                topics,
                (int) Inputs.range("max", requireNonNullElse(body.max(), RECORDS_DEFAULT), 1, RECORDS_MAX),
                (int) Inputs.range("wait_ms", body.waitMs(), 0, Request.WAIT_MS_MAX),
                (int) Inputs.range(
                        "session_ms",
                        requireNonNullElse(body.sessionMs(), SESSION_MS_DEFAULT),
                        GroupService.SESSION_MIN.toMillis(),
                        GroupService.SESSION_MAX.toMillis()),
                Inputs.oneOf("start", requireNonNullElse(body.start(), "earliest"), List.of("earliest", "latest"))
                        .equals("latest"));
        Membership.Member member = member(request, body.member(), body.cursor());
        for (String topic : topics) {
            // Otherwise the consumer would take partitions from the others, and fail only once they have records.
            cluster.backend().security().authorizer().check(request.principal(), Operation.READ, Resource.topic(topic));
            var unused = cluster.topic(request.principal(), topic);
        }
        return new GroupPoll(this, request, member, query)
                .run()
                .whenComplete((found, failure) -> {
                    if (found != null) {
                        cluster.backend().consumedBytes().accept(bytes(found.items()));
                    }
                })
                .thenApply(found -> new Polled(
                        found.items(),
                        Base64.getUrlEncoder().withoutPadding().encodeToString(Json.write(found.member())),
                        found.committed(),
                        found.partitions(),
                        found.undecodableBatches(),
                        found.readErrors()));
    }

    private static long bytes(List<GroupPoll.Item> items) {
        return items.stream()
                .mapToLong(item -> size(item.key()) + size(item.value()))
                .sum();
    }

    private static long size(@Nullable Bytes bytes) {
        return bytes == null ? 0 : bytes.size();
    }

    private CompletableFuture<?> leave(Request request) {
        Leave body = request.body(Leave.class);
        return membership
                .leave(request.principal(), member(request, body.member(), body.cursor()))
                .thenApply(Left::new);
    }

    private static Membership.Member member(Request request, @Nullable String id, @Nullable String cursor) {
        Membership.Member fresh =
                new Membership.Member(request.path("group"), Inputs.required("member", id), 0, List.of());
        Inputs.range("length of member", fresh.id().length(), 1, GroupService.NAME_MAX);
        if (cursor == null) {
            return fresh;
        }
        Membership.Member resumed = decode(cursor);
        Inputs.check(
                fresh.group().equals(resumed.group()) && fresh.id().equals(resumed.id()),
                "The cursor belongs to another group or member.");
        return resumed;
    }

    private static Membership.Member decode(String cursor) {
        try {
            Membership.Member member = PeerJson.read(Base64.getUrlDecoder().decode(cursor), Membership.Member.class);
            if (member != null
                    && member.progress() != null
                    && member.progress().stream()
                            .allMatch(read -> read.topic() != null
                                    && read.topicId() != null
                                    && read.partition() >= 0
                                    && read.to() >= 0)) {
                return member;
            }
        } catch (IllegalArgumentException | UncheckedIOException e) {
            // Reported below.
        }
        throw Failures.invalid("The cursor is not one that a poll returned.");
    }
}
