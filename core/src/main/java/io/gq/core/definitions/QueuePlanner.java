package io.gq.core.definitions;

import static io.gq.core.definitions.Definitions.orNone;

import io.gq.core.amqp.QueueRules;
import io.gq.core.definitions.Draft.Phase;
import io.gq.core.queue.JobTopics;
import io.gq.core.queue.QueueConfig;
import java.util.List;

/** Plans the changes to queues. */
record QueuePlanner(Comparison comparison, Draft draft) {

    private static final List<String> FIXED =
            List.of("topic", "jobs", "by_key", "dead_letter_topic", "from_time", "to_time");

    void plan() {
        for (QueueEntry queue : orNone(comparison.document().queues())) {
            QueueEntry existing = comparison.state().queues().get(queue.name());
            if (existing == null) {
                create(queue);
            } else {
                update(existing, queue);
            }
        }
        comparison.state().queues().forEach((name, queue) -> {
            if (!comparison.queuesAfter().containsKey(name)) {
                String loss = queue.policy().jobs()
                        ? "its open jobs never run, and the status of its jobs is deleted"
                        : "its backlog is never delivered";
                draft.add(
                        Phase.DELETE_READERS,
                        Change.delete(Kind.QUEUE, name, loss),
                        cluster -> cluster.deleteQueue(name));
            }
        });
    }

    private void create(QueueEntry listed) {
        String name = listed.name();
        String topic = listed.topic();
        comparison
                .unusable(topic)
                .or(() -> comparison.unusableForDeadLetters(listed.policy().deadLetterTopic()))
                .ifPresent(problem -> draft.reject(Kind.QUEUE, name, problem));
        if (listed.policy().jobs()
                && !comparison.isNew(topic)
                && !comparison.lists(topic)
                && !JobTopics.deduplicates(comparison.settingsAfter(topic))) {
            draft.reject(Kind.QUEUE, name, JobTopics.withoutDeduplication(topic));
        }
        // On a new topic, the queue must not skip what a client writes before the queue has opened.
        QueueEntry queue =
                new QueueEntry(name, topic, listed.policy(), listed.fromBeginning() || comparison.isNew(topic), null);
        Pause pause = Pause.of(null, listed.paused());
        draft.add(
                Phase.QUEUES,
                Change.create(Kind.QUEUE, name, DocumentWriter.brief(listed)),
                cluster ->
                        pause.following(true, () -> cluster.createQueue(queue), () -> cluster.pauseQueue(name, true)));
    }

    private void update(QueueEntry existing, QueueEntry listed) {
        String name = listed.name();
        Pause pause = Pause.of(existing.paused(), listed.paused());
        QueueEntry queue = new QueueEntry(name, listed.topic(), listed.policy(), false, pause.after());
        Change change = Change.update(
                Kind.QUEUE, name, Change.between(DocumentWriter.fields(existing), DocumentWriter.fields(queue)));
        if (change.differences().isEmpty()) {
            draft.unchanged();
            return;
        }
        draft.rejectFixed(change, FIXED);
        if (!QueueConfig.ofAmqp(existing.policy().config())
                .equals(QueueConfig.ofAmqp(listed.policy().config()))) {
            draft.reject(
                    Kind.QUEUE,
                    name,
                    new QueueRules(existing.policy().config()).isDeclared()
                            ? "An AMQP client has declared it, so its config must repeat the settings that start with amqp. Copy them from an export."
                            : "Only a new queue can have settings that start with amqp.");
        }
        draft.add(
                Phase.QUEUES,
                change,
                cluster -> pause.following(
                        !queue.policy().equals(existing.policy()),
                        () -> cluster.alterQueue(queue),
                        () -> cluster.pauseQueue(name, pause.after())));
    }
}
