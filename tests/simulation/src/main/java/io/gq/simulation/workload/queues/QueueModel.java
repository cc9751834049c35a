package io.gq.simulation.workload.queues;

import io.gq.core.TopicPartition;
import io.gq.core.record.BrokerHeaders;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.QueueSetup;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.HistoryRecorder;
import io.gq.testing.history.QueueHistory;
import io.gq.testing.history.QueueRecorder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/** A queue's settings, and everything that its workers have done. */
final class QueueModel {

    static final String TAG = "gpu";
    static final String JOB_TYPE = "report";

    private static final String HOPELESS = "hopeless";

    final CreateQueueRequest settings;
    final Topic topic;
    final HistoryRecorder records;
    final QueueRecorder leases;

    /** For each record, the results in the acknowledgements that the queue did not reject. */
    final Map<String, Set<String>> results = new HashMap<>();

    private QueueModel(Stage stage, CreateQueueRequest settings, Topic topic) {
        this.settings = settings;
        this.topic = topic;
        this.records = new HistoryRecorder(stage::nanoTime);
        this.leases = new QueueRecorder(stage::nanoTime);
    }

    /** Creates a queue with its topic's name, these options, and a random lease and retry policy. */
    static QueueModel create(Router router, Topic topic, CreateQueueRequest.Builder options) {
        RandomGenerator random = router.stage().random();
        Topic deadLetters = Topic.create(router, topic.name() + "-dead", 1, Map.of());
        CreateQueueRequest settings = options.setName(topic.name())
                .setTopic(topic.name())
                .setDeadLetterTopic(deadLetters.name())
                .setLeaseMs(Draw.between(random, 2_000, 5_000))
                .setAttemptsMax(Draw.between(random, 2, 4))
                .setRetryFirstMs(Draw.between(random, 100, 1_000))
                .setRetryMaxMs(2_000)
                .build();
        QueueSetup.create(router, settings);
        return new QueueModel(router.stage(), settings, topic);
    }

    String name() {
        return settings.getName();
    }

    Duration lease() {
        return Duration.ofMillis(settings.getLeaseMs());
    }

    TopicPartition deadLetters() {
        return new TopicPartition(settings.getDeadLetterTopic(), 0);
    }

    QueueHistory history() {
        return leases.history(lease(), settings.getAttemptsMax());
    }

    /** Marks a record that fails in every attempt. */
    static NewRecord hopeless(NewRecord record) {
        return record.with(HOPELESS, true);
    }

    /** A redrive gives a record another chance. */
    static boolean isHopeless(StoredRecord record) {
        return record.headers().containsKey(HOPELESS) && !isRedriven(record);
    }

    static boolean isRedriven(StoredRecord record) {
        return record.headers().containsKey(BrokerHeaders.REDRIVEN);
    }

    /**
     * A record's name in the histories, which need unique values although a redrive repeats one.
     *
     * @param offset in the queue's topic
     */
    static String nameOf(StoredRecord record, long offset) {
        return isRedriven(record) ? record.value() + "@" + offset : record.value();
    }
}
