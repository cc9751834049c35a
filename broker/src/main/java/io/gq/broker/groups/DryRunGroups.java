package io.gq.broker.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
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
public record DryRunGroups(GroupService readOnly) implements GroupService {

    @Override
    public CompletableFuture<List<@Nullable BrokerException>> commit(
            Principal principal, String group, String member, int epoch, List<Offset> offsets) {
        List<@Nullable BrokerException> accepted = Collections.nCopies(offsets.size(), null);
        return passing(readOnly.commit(principal, group, member, epoch, offsets), accepted);
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, String group) {
        return passing(readOnly.delete(principal, group).thenApply(deleted -> group), group)
                .thenAccept(passed -> {});
    }

    @Override
    public CompletableFuture<Assignment> heartbeat(Principal principal, Heartbeat heartbeat) {
        return readOnly.heartbeat(principal, heartbeat);
    }

    @Override
    public CompletableFuture<Void> leave(Principal principal, String group, String member) {
        return readOnly.leave(principal, group, member);
    }

    @Override
    public CompletableFuture<List<Offset>> committed(Principal principal, String group) {
        return readOnly.committed(principal, group);
    }

    @Override
    public CompletableFuture<Description> describe(Principal principal, String group) {
        return readOnly.describe(principal, group);
    }

    @Override
    public CompletableFuture<List<Listed>> list(Principal principal, List<Integer> shards) {
        return readOnly.list(principal, shards);
    }

    private static <T> CompletableFuture<T> passing(CompletableFuture<T> change, T result) {
        return change.exceptionallyCompose(
                failure -> ErrorMapping.toBrokerException(failure).code() == ErrorCode.DRY_RUN_PASSED
                        ? completedFuture(result)
                        : CompletableFuture.failedFuture(failure));
    }
}
