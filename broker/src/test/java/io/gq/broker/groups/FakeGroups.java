package io.gq.broker.groups;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.GroupService;
import io.gq.core.service.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Groups answered by hand. */
final class FakeGroups implements GroupService {

    final List<Heartbeat> heartbeats = new ArrayList<>();
    final CompletableFuture<Assignment> assignment = new CompletableFuture<>();

    @Override
    public CompletableFuture<Assignment> heartbeat(Principal principal, Heartbeat heartbeat) {
        heartbeats.add(heartbeat);
        return assignment;
    }

    @Override
    public CompletableFuture<Void> leave(Principal principal, String group, String member) {
        return unknown(group);
    }

    @Override
    public CompletableFuture<List<@Nullable BrokerException>> commit(
            Principal principal, String group, String member, int epoch, List<Offset> offsets) {
        List<@Nullable BrokerException> answers = new ArrayList<>();
        offsets.forEach(offset -> answers.add(
                offset.offset() < 100 ? null : new BrokerException(ErrorCode.MEMBER_FENCED, "another one's")));
        return CompletableFuture.completedFuture(answers);
    }

    @Override
    public CompletableFuture<List<Offset>> committed(Principal principal, String group) {
        return unknown(group);
    }

    @Override
    public CompletableFuture<Description> describe(Principal principal, String group) {
        return unknown(group);
    }

    @Override
    public CompletableFuture<List<Listed>> list(Principal principal, List<Integer> shards) {
        return CompletableFuture.completedFuture(List.of(new Listed("g", 2, 1)));
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, String group) {
        return unknown(group);
    }

    private static <T> CompletableFuture<T> unknown(String group) {
        return CompletableFuture.failedFuture(new BrokerException(ErrorCode.UNKNOWN_GROUP, "group: " + group));
    }
}
