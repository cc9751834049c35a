package io.gq.console.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.http.Inputs;
import io.gq.core.QueueId;
import io.gq.core.queue.Letter;
import io.gq.core.queue.LetterId;
import io.gq.core.queue.LetterScan;
import io.gq.core.service.Principal;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Problem;
import io.gq.gateway.cluster.Texts;
import io.gq.gateway.records.Bytes;
import io.gq.gateway.records.RecordView;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists, redrives and discards the dead letters of a partition that this broker leads. */
record LocalLetters(Cluster cluster) {

    record DeadLetter(
            String id,
            @Nullable String queueId,
            @Nullable String jobId,
            int attempts,
            String cause,
            String history,
            RecordView record) {}

    /** @param error why one of the letters could not be resolved */
    record Resolved(long count, @Nullable Problem error) {}

    static String id(LetterId id) {
        return id.partition() + "-" + id.offset();
    }

    static LetterScan.Position position(String id) {
        String[] parts = id.split("-", -1);
        if (parts.length != 2) {
            throw Failures.invalid("dead letter", id, "PARTITION-OFFSET");
        }
        return new LetterScan.Position(
                (int) Inputs.number("partition", parts[0], 0, Integer.MAX_VALUE),
                Inputs.number("offset", parts[1], 0, Long.MAX_VALUE));
    }

    CompletableFuture<QueueScan.Step<DeadLetter>> scan(Principal principal, QueueScan scan) {
        QueueId queue = cluster.queue(principal, scan.queue()).id();
        return step(principal, scan, scan.values() ? LetterScan.Action.SHOW : LetterScan.Action.LIST)
                .thenApply(page -> new QueueScan.Step<>(
                        page.letters().stream()
                                .map(letter -> view(
                                        queue,
                                        letter,
                                        scan.values() ? Bytes.complete(cluster, principal) : Bytes.PREVIEW))
                                .toList(),
                        next(page)));
    }

    /** Resolves all letters that the scan selects. */
    CompletableFuture<Resolved> resolve(Principal principal, QueueScan scan, LetterScan.Action action) {
        return step(principal, scan, action).thenCompose(page -> {
            Problem error = page.failures().values().stream()
                    .findFirst()
                    .map(Problem::of)
                    .orElse(null);
            String next = next(page);
            if (next == null) {
                return completedFuture(new Resolved(page.resolved(), error));
            }
            return resolve(
                            principal,
                            new QueueScan(scan.queue(), scan.partition(), scan.filter(), next, scan.limit(), false),
                            action)
                    .thenApply(
                            rest -> new Resolved(page.resolved() + rest.count(), error == null ? rest.error() : error));
        });
    }

    private CompletableFuture<LetterScan.Page> step(Principal principal, QueueScan scan, LetterScan.Action action) {
        QueueFilter filter = scan.filter();
        ByteBuffer cursor;
        try {
            cursor = ByteBuffer.wrap(Base64.getUrlDecoder().decode(scan.cursor()));
        } catch (IllegalArgumentException e) {
            throw Failures.invalidCursor(scan.cursor());
        }
        return cluster.onWorker(cluster.local()
                .queues()
                .deadLetters(
                        principal,
                        new LetterScan(
                                scan.queue(),
                                scan.partition(),
                                action,
                                cursor,
                                scan.limit(),
                                filter.ids() == null
                                        ? Set.of()
                                        : filter.ids().stream()
                                                .map(LocalLetters::position)
                                                .collect(Collectors.toSet()),
                                filter.jobId() == null ? Set.of() : Set.of(filter.jobId()),
                                filter.key() == null ? null : UTF_8.encode(filter.key()),
                                requireNonNullElse(filter.cause(), ""))));
    }

    private static @Nullable String next(LetterScan.Page page) {
        return Texts.orNull(UTF_8.decode(Base64.getUrlEncoder()
                        .withoutPadding()
                        .encode(page.cursor().duplicate()))
                .toString());
    }

    private static DeadLetter view(QueueId queue, Letter letter, int wantedBytes) {
        // A record that the service has shortened is sent as a preview, which marks it as truncated.
        int bytesMax = letter.truncated() ? Bytes.PREVIEW : wantedBytes;
        return new DeadLetter(
                id(letter.id()),
                queue.toString(),
                Texts.orNull(letter.jobId()),
                letter.attempts(),
                letter.cause(),
                letter.history(),
                RecordView.of(letter.partition(), letter.record(), bytesMax));
    }
}
