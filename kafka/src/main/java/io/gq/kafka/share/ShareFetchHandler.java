package io.gq.kafka.share;

import static io.gq.kafka.group.GroupFields.require;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.gq.core.queue.Leased;
import io.gq.core.service.LargeCharge;
import io.gq.core.service.ShareGroupService;
import io.gq.core.service.ShareGroupService.Acquired;
import io.gq.core.service.ShareGroupService.Member;
import io.gq.core.service.ShareGroupService.Partition;
import io.gq.kafka.api.ApiHandler;
import io.gq.kafka.api.KafkaConfig;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.api.RequestContext;
import io.gq.kafka.api.TopicLookup;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;

/** ShareFetch: applies the request's acknowledgements, then acquires more records. */
record ShareFetchHandler(KafkaEnvironment env, ShareGroupService shares, ShareSessions sessions)
        implements ApiHandler<ShareFetchRequestData> {

    private static final Acquired NOTHING = new Acquired(Map.of(), Map.of());

    @Override
    public CompletableFuture<ShareFetchResponseData> handle(RequestContext context, ShareFetchRequestData request) {
        Member member = ShareSessions.member(request.groupId(), request.memberId());
        int epoch = request.shareSessionEpoch();
        Set<Partition> named = new LinkedHashSet<>();
        Acknowledgements acknowledgements = new Acknowledgements(request.isRenewAck());
        for (FetchTopic topic : request.topics()) {
            for (FetchPartition requested : topic.partitions()) {
                Partition partition = new Partition(TopicLookup.id(topic.topicId()), requested.partitionIndex());
                named.add(partition);
                requested
                        .acknowledgementBatches()
                        .forEach(batch -> acknowledgements.add(
                                partition, batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()));
            }
        }
        require(
                epoch != ShareSessions.OPEN_EPOCH || acknowledgements.isEmpty(),
                "The request that opens a share session cannot acknowledge records.");
        // This call authorizes the request, so it precedes any change to the session.
        Duration unused = shares.lockDuration(context.principal(), member.group(), Set.of());
        Set<Partition> partitions = sessions.advance(member, epoch, named, forgotten(request));
        ShareFetchResponseBuilder response = new ShareFetchResponseBuilder(
                named, shares.lockDuration(context.principal(), member.group(), partitions));
        // Covers the wait for a worker thread; the connection charges the response itself.
        LargeCharge charge = new LargeCharge(env.services().budgets().fetch());
        return acknowledgements
                .apply(shares, context.principal(), member, epoch)
                .thenAccept(response::acknowledged)
                .thenComposeAsync(
                        done -> acquire(context, request, member, partitions)
                                .thenApply(acquired -> charged(acquired, charge)),
                        env.workers())
                .thenApplyAsync(response::build, env.workers())
                .whenComplete((built, failure) -> charge.close());
    }

    private static Acquired charged(Acquired acquired, LargeCharge charge) {
        acquired.records().values().forEach(leased -> charge.add(Leased.largeBytes(leased)));
        return acquired;
    }

    private CompletableFuture<Acquired> acquire(
            RequestContext context, ShareFetchRequestData request, Member member, Set<Partition> partitions) {
        int allowed = Math.min(request.maxBytes(), context.connection().fetchBytesMax());
        if (partitions.isEmpty() || request.isRenewAck() || request.maxRecords() <= 0 || allowed <= 0) {
            return completedFuture(NOTHING);
        }
        KafkaConfig config = env.config();
        int bytesMax = Math.min(allowed, Math.min(config.fetchBytesMax(), config.fetchPartitionBytesMax()));
        Duration wait = Duration.ofMillis(
                Math.max(0, Math.min(request.maxWaitMs(), config.fetchWaitMax().toMillis())));
        CompletableFuture<Acquired> call = shares.acquire(
                context.principal(),
                new ShareGroupService.Fetch(member, partitions, request.maxRecords(), bytesMax, wait));
        CompletableFuture<?> unused = context.abandoned().thenRun(() -> call.cancel(false));
        return call.exceptionallyCompose(
                failure -> call.isCancelled() ? completedFuture(NOTHING) : failedFuture(failure));
    }

    private static Set<Partition> forgotten(ShareFetchRequestData request) {
        return request.forgottenTopicsData().stream()
                .flatMap(topic ->
                        topic.partitions().stream().map(index -> new Partition(TopicLookup.id(topic.topicId()), index)))
                .collect(Collectors.toSet());
    }
}
