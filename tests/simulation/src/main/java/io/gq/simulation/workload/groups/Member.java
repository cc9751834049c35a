package io.gq.simulation.workload.groups;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.CommitGroupOffsetsRequest;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.GroupHeartbeatRequest;
import io.gq.proto.v1.GroupsGrpc;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.GroupConsumer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.GroupStep;
import io.gq.testing.history.HistoryRecorder;
import io.gq.testing.history.Read;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One incarnation of a consumer, which enters its deliveries and commits in the histories. */
final class Member {

    private final Router router;
    private final String group;
    private final String name;
    private final GroupConsumer consumer;
    private final GroupLedger ledger;
    private final HistoryRecorder history;
    private final List<CommitGroupOffsetsRequest> sent = new ArrayList<>();

    Member(Router router, GroupHeartbeatRequest.Builder join, GroupLedger ledger, HistoryRecorder history) {
        this.router = router;
        this.group = join.getGroup();
        this.name = join.getClientId();
        this.consumer = new GroupConsumer(router, join, ledger);
        this.ledger = ledger;
        this.history = history;
    }

    GroupConsumer consumer() {
        return consumer;
    }

    /** Returns whether it received records. */
    boolean consume() {
        Map<TopicPartition, List<StoredRecord>> polled = consumer.poll();
        polled.forEach((partition, records) -> {
            for (StoredRecord record : records) {
                history.read(new Read(name, partition, record.offset(), record.value(), true));
                history.group(new GroupStep(group, name, partition, GroupStep.Kind.DELIVERED, record.offset()));
            }
        });
        return !polled.isEmpty();
    }

    void commit() {
        CommitGroupOffsetsRequest request = consumer.commitRequest().build();
        if (request.getOffsetsCount() > 0) {
            sent.add(request);
            send(request.toBuilder());
        }
    }

    /** Repeats an earlier commit, as if the network had delayed it. The member may have released its partitions since. */
    void commitLate() {
        if (!sent.isEmpty()) {
            send(Draw.oneOf(router.stage().random(), sent).toBuilder());
        }
    }

    /** Makes a single attempt, so that a rejection is certain. */
    private void send(CommitGroupOffsetsRequest.Builder request) {
        List<GroupLedger.Commit> commits = request.getOffsetsList().stream()
                .map(offset -> ledger.begin(consumer.memberId(), request.getEpoch(), offset))
                .toList();
        request.clearOffsets();
        commits.forEach(commit -> request.addOffsets(commit.offset()));
        try {
            List<Error> errors = router.onceAtCoordinator(
                            group, node -> router.call(node, GroupsGrpc.getCommitMethod(), request.build()))
                    .getErrorsList();
            for (int i = 0; i < commits.size(); i++) {
                complete(commits.get(i), errors.get(i).getName().isEmpty() ? null : CallFailure.of(errors.get(i)));
            }
        } catch (CallFailure e) {
            commits.forEach(commit -> complete(commit, e));
        }
    }

    private void complete(GroupLedger.Commit commit, @Nullable CallFailure failure) {
        router.stage().note(name + ": " + commit + " -> " + (failure == null ? "done" : failure.code()));
        if (failure == null) {
            ledger.acknowledged(commit);
            return;
        }
        failure.expect(ErrorCode.UNKNOWN_MEMBER, ErrorCode.MEMBER_FENCED);
        if (!failure.outcomeUnknown()) {
            commit.rejected();
        }
        if (!failure.temporary()) {
            router.stage().reached("group: commit fenced");
        }
    }
}
