package io.gq.chaos.workload;

import io.gq.chaos.check.BackupCheck;
import io.gq.client.GqClient;
import io.gq.core.TopicPartition;
import io.gq.it.load.TransactionLog;
import io.gq.it.load.TransactionalLoad;
import io.gq.testing.history.CheckResult;
import io.gq.testing.history.History;
import io.gq.testing.history.HistoryChecker;
import io.gq.testing.history.HistoryConfig;
import io.gq.testing.history.TransactionHistory;
import io.gq.testing.history.TransactionHistory.Outcome;
import io.gq.testing.history.TransactionHistory.Seen;
import io.gq.testing.history.TransactionHistory.Transaction;
import io.gq.testing.history.TransactionHistory.Write;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A topic that transactions write to, and the topic to which a consumer group copies it exactly once. */
public record TransactionalTopics(String topic, String copyTopic, String group, TransactionLog transactions)
        implements BackedUp {

    public static TransactionalTopics of(TransactionalLoad load) {
        return new TransactionalTopics(
                TransactionalLoad.TOPIC, TransactionalLoad.COPY_TOPIC, TransactionalLoad.GROUP, load.transactions());
    }

    @Override
    public List<BackupCheck.Write> writes() {
        return transactions.all().stream()
                .map(one -> new BackupCheck.Write(
                        topic,
                        one.writes().stream().map(Write::value).toList(),
                        true,
                        one.outcome() == Outcome.COMMITTED ? transactions.finishedNs(one) : BackupCheck.NEVER))
                .toList();
    }

    /** The restored group offsets must cover exactly the restored copies. */
    @Override
    public CheckResult checkRestored(GqClient restored) {
        // Any commit may have come after the restore point. BackupCheck requires those that came before it.
        List<Transaction> possible = transactions.all().stream()
                .map(one -> one.outcome() == Outcome.COMMITTED
                        ? new Transaction(one.writes(), Outcome.UNKNOWN, one.endingNs())
                        : one)
                .toList();
        CheckResult result = check(new TransactionHistory(
                possible,
                List.of(),
                read(restored, topic),
                read(restored, copyTopic),
                copiedBelow(restored),
                Map.of()));
        return new CheckResult(result.counts(), result.findings(), List.of()); // it doubts a history without a commit
    }

    Map<TopicPartition, Long> copiedBelow(GqClient client) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        client.groups().committed(group).forEach((partition, committed) -> offsets.put(partition, committed.offset()));
        return offsets;
    }

    static CheckResult check(TransactionHistory transactions) {
        History history = new History(List.of(), List.of(), List.of(), List.of()).with(transactions);
        return CheckResult.of(new HistoryChecker(HistoryConfig.strict().withAcknowledgedMin(0)).check(history));
    }

    private static List<Seen> read(GqClient client, String name) {
        return TopicRead.all(client, name).stream()
                .map(record -> new Seen(
                        "restored", record.topicPartition(), record.offset(), record.valueText(), System.nanoTime()))
                .toList();
    }
}
