package io.gq.simulation.workload.half;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.HalfMessageDone;
import io.gq.proto.v1.HalfMessagesGrpc;
import io.gq.proto.v1.ListHalfMessagesRequest;
import io.gq.proto.v1.ListHalfMessagesResponse;
import io.gq.proto.v1.PollChecksRequest;
import io.gq.proto.v1.PostponeHalfMessageRequest;
import io.gq.proto.v1.UndecidedHalfMessage;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.client.Topic;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Answers the brokers' checks from the application's database, and restarts the checks of dead letters. */
final class Checker {

    private static final Duration WAIT = Duration.ofSeconds(2);

    private final Router router;
    private final Topic topic;
    private final String group;
    private final Map<String, LocalTransaction> database;

    Checker(Router router, Topic topic, String group, Map<String, LocalTransaction> database) {
        this.router = router;
        this.topic = topic;
        this.group = group;
        this.database = database;
    }

    /** @param databaseDown whether it answers "unknown" to every check */
    void answerChecks(TopicPartition partition, boolean databaseDown) {
        PollChecksRequest request = PollChecksRequest.newBuilder()
                .setTopic(topic.name())
                .setGroup(group)
                .setWaitMs(WAIT.toMillis())
                .build();
        List<UndecidedHalfMessage> checks = router.atLeader(
                        partition,
                        node -> router.call(
                                node, HalfMessagesGrpc.getPollChecksMethod(), request, Router.ATTEMPT.plus(WAIT)))
                .getMessagesList();
        if (checks.isEmpty()) {
            router.invalidate(partition); // a broker that still leads another partition does not report the change
        }
        for (UndecidedHalfMessage check : checks) {
            LocalTransaction transaction = database.get(check.getMessage().getId());
            List<String> values = StoredRecord.in(check.getBatch(), 0, Long.MAX_VALUE).stream()
                    .map(StoredRecord::value)
                    .toList();
            require(
                    transaction != null && values.equals(transaction.values),
                    "A check has a message that was never prepared: %s",
                    check);
            router.stage().reached("half message: checked back");
            if (databaseDown) {
                postpone(transaction, check.getChecks());
            } else {
                transaction.decide(router.stage(), false);
                transaction.report(router);
            }
        }
    }

    private void postpone(LocalTransaction transaction, int checks) {
        router.stage().note("half: postpone " + transaction.ref.getId());
        callIfUndecided(
                transaction.partition(),
                HalfMessagesGrpc.getPostponeMethod(),
                PostponeHalfMessageRequest.newBuilder()
                        .setMessage(transaction.ref)
                        .setChecks(checks)
                        .build());
    }

    /** Returns the undecided messages of a partition, after it has restarted the checks of the dead ones. */
    List<UndecidedHalfMessage> reviveDead(TopicPartition partition) {
        List<UndecidedHalfMessage> undecided = new ArrayList<>();
        ListHalfMessagesRequest.Builder request =
                ListHalfMessagesRequest.newBuilder().setTopic(topic.name()).setPartition(partition.partition());
        ListHalfMessagesResponse page;
        do {
            page = router.atLeader(partition, HalfMessagesGrpc.getListMethod(), request.build());
            undecided.addAll(page.getMessagesList());
            request.setFromOffset(page.getNextOffset());
        } while (page.hasNextOffset());
        for (UndecidedHalfMessage message : undecided) {
            if (!message.hasNextCheckMs()) {
                router.stage().reached("half message: dead letter");
                callIfUndecided(partition, HalfMessagesGrpc.getRecheckMethod(), message.getMessage());
            }
        }
        return undecided;
    }

    private <Q> void callIfUndecided(TopicPartition partition, MethodDescriptor<Q, HalfMessageDone> method, Q request) {
        try {
            router.atLeader(partition, method, request);
        } catch (CallFailure e) {
            e.expect(ErrorCode.HALF_MESSAGE_DECIDED, ErrorCode.UNKNOWN_HALF_MESSAGE);
        }
    }
}
