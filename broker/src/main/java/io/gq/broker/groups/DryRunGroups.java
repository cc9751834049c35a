package io.gq.broker.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.broker.metadata.ImageHolder;
import io.gq.core.BrokerException;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.service.GroupService;
import io.gq.core.service.Principal;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The groups of a dry run, whose changes succeed once they reach the coordinator. DRY_RUN_PASSED would hide the offsets of a commit that
 * the caller has no permission for.
 */
public record DryRunGroups(ShardedGroupService groups, ImageHolder images) implements GroupService {

    @Override
    public CompletableFuture<List<@Nullable BrokerException>> commit(
            Principal principal, String group, String member, int epoch, List<Offset> offsets) {
        List<@Nullable BrokerException> accepted = Collections.nCopies(offsets.size(), null);
        return atCoordinator(group, accepted);
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, String group) {
        return atCoordinator(group, group).thenAccept(reached -> {});
    }

    @Override
    public CompletableFuture<Assignment> heartbeat(Principal principal, Heartbeat heartbeat) {
        throw new UnsupportedOperationException("A heartbeat has no dry run.");
    }

    @Override
    public CompletableFuture<Void> leave(Principal principal, String group, String member) {
        throw new UnsupportedOperationException("Leaving a group has no dry run.");
    }

    @Override
    public CompletableFuture<List<Offset>> committed(Principal principal, String group) {
        return groups.committed(principal, group);
    }

    @Override
    public CompletableFuture<Description> describe(Principal principal, String group) {
        if (!hasCoordinators()) {
            throw new BrokerException(ErrorCode.UNKNOWN_GROUP, "Group '" + group + "' does not exist.");
        }
        return groups.describe(principal, group);
    }

    @Override
    public CompletableFuture<List<Listed>> list(Principal principal, List<Integer> shards) {
        return groups.list(principal, shards);
    }

    private <T> CompletableFuture<T> atCoordinator(String group, T result) {
        return hasCoordinators() ? groups.at(group, coordinator -> completedFuture(result)) : completedFuture(result);
    }

    /** Looking for a coordinator would create their topic. */
    private boolean hasCoordinators() {
        return images.ready().topic(CoordinatorTopic.NAME).isPresent();
    }
}
