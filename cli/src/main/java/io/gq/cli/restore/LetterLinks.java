package io.gq.cli.restore;

import io.gq.cli.restore.RestorePlan.Action;
import io.gq.cli.store.format.Manifest;
import io.gq.client.admin.TopicDescription;
import io.gq.client.load.BackupMetadata;
import io.gq.core.Feature;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Works out whether queues will find their dead letters, which are in another topic that may be restored separately. */
final class LetterLinks {

    private final RestoreScope scope;
    private final Manifest manifest;
    private final TargetCluster cluster;
    private final Map<String, RestorePlan.Topic> planned = new HashMap<>();
    private final Map<String, UUID> earlierTopics = new HashMap<>();
    private final List<String> notices = new ArrayList<>();

    LetterLinks(
            RestoreScope scope,
            Manifest manifest,
            BackupMetadata metadata,
            TargetCluster cluster,
            List<RestorePlan.Topic> topics) {
        this.scope = scope;
        this.manifest = manifest;
        this.cluster = cluster;
        topics.forEach(topic -> planned.put(topic.saved().name(), topic));
        metadata.topics().keySet().stream().sorted().forEach(name -> {
            List<BackupMetadata.Queue> queues = metadata.topics().get(name).queues();
            RestorePlan.Topic topic = isPending(name) ? planned.get(name) : null;
            for (int i = 0; i < queues.size(); i++) {
                BackupMetadata.Queue saved = queues.get(i);
                if (topic == null && isPending(saved.deadLetterTopic())) {
                    linkLetters(saved);
                } else if (topic != null
                        && i < topic.queues().size()
                        && metadata.topics().containsKey(saved.deadLetterTopic())) {
                    linkQueue(topic, saved, topic.queues().get(i));
                }
            }
        });
    }

    /** Returns the new id of each dead-letter topic that an earlier run restored from the same point, by its id in the backup. */
    Map<String, UUID> earlierTopics() {
        return earlierTopics;
    }

    List<String> notices() {
        return notices;
    }

    private boolean isPending(String savedName) {
        return planned.containsKey(savedName) && planned.get(savedName).action() != Action.NONE;
    }

    private boolean adopts() {
        return cluster.featureLevel() >= Feature.DETACHED_LETTERS.level();
    }

    /** The dead-letter topic is restored without the queue. */
    private void linkLetters(BackupMetadata.Queue queue) {
        String topic = scope.topicName(queue.deadLetterTopic());
        if (!cluster.queues().containsKey(queue.name()) || !topic.equals(queue.deadLetterTopic())) {
            return;
        }
        notices.add(
                adopts()
                        ? "Queue " + queue.name() + " adopts the letters in " + topic
                                + " that were still dead when it lost that topic, if that was within the last 30 days."
                        : "Queue " + queue.name() + " cannot list or redrive the letters in " + topic
                                + ", because the cluster is below feature level " + Feature.DETACHED_LETTERS.level()
                                + ". Read them with gq consume.");
    }

    private void linkQueue(RestorePlan.Topic topic, BackupMetadata.Queue saved, BackupMetadata.Queue queue) {
        boolean renamed =
                !topic.name().equals(topic.saved().name()) || !queue.name().equals(saved.name());
        if (renamed && cluster.featureLevel() < Feature.FORMER_QUEUE_NAMES.level()) {
            notices.add("Queue " + queue.name() + " cannot list or redrive its earlier dead letters, because they"
                    + " name the original queue and topic, and the cluster is below feature level "
                    + Feature.FORMER_QUEUE_NAMES.level() + ".");
            return;
        }
        if (planned.containsKey(saved.deadLetterTopic())) {
            return;
        }
        Optional<Manifest.Topic> letters = manifest.topics().stream()
                .filter(each -> each.name().equals(saved.deadLetterTopic()))
                .findFirst();
        TopicDescription existing = cluster.topics().get(queue.deadLetterTopic());
        if (existing != null && letters.isPresent()) {
            if (existing.id().toString().equals(letters.get().id())) {
                return;
            }
            if (!existing.loading() && existing.source().equals(RestoreSource.of(manifest, letters.get(), Map.of()))) {
                earlierTopics.put(letters.get().id(), existing.id());
                return;
            }
        }
        notices.add("Queue " + queue.name() + " sends dead letters to " + queue.deadLetterTopic()
                + ", which is not part of this restore. "
                + (adopts()
                        ? "The queue adopts its earlier letters if that topic is restored within 30 days."
                        : "Unless both are restored together, the queue cannot list or redrive its earlier letters."));
    }
}
