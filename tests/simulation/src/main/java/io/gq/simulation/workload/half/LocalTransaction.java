package io.gq.simulation.workload.half;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.HalfMessageRef;
import io.gq.proto.v1.HalfMessagesGrpc;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.Router;
import io.gq.testing.history.HalfMessageHistory;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A half message, and its row in the application's database. The first decision wins, as it does under a primary key. */
final class LocalTransaction {

    final HalfMessageRef ref;
    final List<String> values;
    private @Nullable Boolean committed;
    private long decidedNs;
    private long visibleOffset = -1;

    LocalTransaction(HalfMessageRef ref, List<String> values) {
        this.ref = ref;
        this.values = values;
    }

    TopicPartition partition() {
        return new TopicPartition(ref.getTopic(), ref.getPartition());
    }

    boolean decided() {
        return committed != null;
    }

    /** Has no effect if the transaction is already decided. */
    void decide(Stage stage, boolean commit) {
        if (committed == null) {
            committed = commit;
            decidedNs = stage.nanoTime();
        }
    }

    /** Sends the decision. A broker that reports the opposite one, or has lost the message, fails the run. */
    void report(Router router) {
        boolean commit = Objects.requireNonNull(committed);
        router.stage().note("half: " + (commit ? "commit " : "roll back ") + ref.getId());
        if (!commit) {
            router.atLeader(partition(), HalfMessagesGrpc.getRollbackMethod(), ref);
            return;
        }
        long offset = router.atLeader(partition(), HalfMessagesGrpc.getCommitMethod(), ref)
                .getOffset();
        require(
                visibleOffset < 0 || visibleOffset == offset,
                "%s was committed at offsets %s and %s.",
                ref.getId(),
                visibleOffset,
                offset);
        visibleOffset = offset;
    }

    /** Checks that the broker, which has acknowledged the decision, rejects the opposite one. */
    void contradict(Router router) {
        try {
            if (Objects.requireNonNull(committed)) {
                router.atLeader(partition(), HalfMessagesGrpc.getRollbackMethod(), ref);
            } else {
                router.atLeader(partition(), HalfMessagesGrpc.getCommitMethod(), ref);
            }
        } catch (CallFailure e) {
            e.expect(ErrorCode.HALF_MESSAGE_DECIDED);
            return;
        }
        throw new AssertionError("The broker accepted both decisions for " + ref.getId() + ".");
    }

    /** Checks the offset that a commit returned. */
    void requireInLog(Log log) {
        require(
                visibleOffset < 0
                        || log.records().stream()
                                .anyMatch(record -> record.offset() == visibleOffset
                                        && record.value().equals(values.get(0))),
                "%s is not at offset %s, which its commit returned.",
                ref.getId(),
                visibleOffset);
    }

    HalfMessageHistory.Message message() {
        return new HalfMessageHistory.Message(partition(), values, Boolean.TRUE.equals(committed), decidedNs);
    }
}
