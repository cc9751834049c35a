package io.gq.cli.mirror;

import io.gq.client.GqException;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.core.ErrorCode;
import io.gq.core.record.RecordBatch;
import io.gq.core.source.SourceCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;

/** Creates the copies, and keeps their partition counts and settings in line with the source. */
final class TargetTopics {

    private static final String DURABILITY = "durability";
    private static final String MESSAGE_SIZE = "max_message_size";

    private final Clusters clusters;
    private final int replicas;
    private final Map<String, String> overrides;
    private final boolean copiesSettings;

    /** The source's settings as last written, by topic id. gq spells some values differently, so they cannot be compared with the topic's. */
    private final Map<UUID, Map<String, String>> written = new HashMap<>();

    private TargetTopics(Clusters clusters, int replicas, Map<String, String> overrides, boolean copiesSettings) {
        this.clusters = clusters;
        this.replicas = replicas;
        this.overrides = overrides;
        this.copiesSettings = copiesSettings;
    }

    /** @param replicas 0 for the cluster's default */
    static TargetTopics forImport(Clusters clusters, int replicas, Map<String, String> overrides) {
        return new TargetTopics(clusters, replicas, overrides, true);
    }

    /** Leaves the settings of existing copies alone, because the import may have overridden some. */
    static TargetTopics forPromotion(Clusters clusters) {
        return new TargetTopics(clusters, 0, Map.of(), false);
    }

    /** Returns the topic that {@link #prepare} would create. */
    TopicDescription validate(SourceCluster.Topic source) {
        return apply(source, clusters.admin()::validateTopic);
    }

    TopicDescription prepare(TopicPlan plan) {
        SourceCluster.Topic source = plan.sourceTopic();
        TopicDescription target = plan.target();
        if (target == null) {
            String origin = Origin.of(clusters.source().clusterId(), source);
            target = apply(source, topic -> clusters.loads().create(topic, origin));
            written.put(target.id(), source.settings());
            notes(source, target).forEach(note -> clusters.notice(source.name() + ": " + note));
        }
        if (target.partitions().size() < source.partitions()) {
            target = clusters.admin().addPartitions(source.name(), source.partitions());
        }
        if (copiesSettings && !source.settings().equals(written.get(target.id()))) {
            target = apply(source, this::alter);
            written.put(target.id(), source.settings());
        }
        return target;
    }

    /** Returns how the settings of a copy differ from the source's, apart from the user's overrides. */
    List<String> notes(SourceCluster.Topic source, TopicDescription target) {
        List<String> notes = new ArrayList<>(source.notes());
        long wanted = Long.parseLong(source.settings().getOrDefault(MESSAGE_SIZE, "0"));
        long actual = Long.parseLong(target.config().getOrDefault(MESSAGE_SIZE, "0"));
        // Kafka's default exceeds gq's by the length prefix of a batch, which is not worth a note.
        if (wanted > actual + RecordBatch.LENGTH_PREFIX_BYTES && !overrides.containsKey(MESSAGE_SIZE)) {
            notes.add("New batches are limited to " + actual + " bytes instead of " + wanted
                    + ". To allow more, raise max_message_size on the brokers.");
        }
        return notes;
    }

    /** If the brokers reject the source's batch limit as too high, the topic inherits theirs. */
    private TopicDescription apply(SourceCluster.Topic source, Function<NewTopic, TopicDescription> call) {
        Map<String, String> settings = new TreeMap<>(source.settings());
        settings.putAll(overrides);
        try {
            return call.apply(new NewTopic(source.name(), source.partitions(), replicas, settings));
        } catch (GqException e) {
            if (e.code() != ErrorCode.INVALID_CONFIG || overrides.containsKey(MESSAGE_SIZE)) {
                throw e;
            }
            settings.remove(MESSAGE_SIZE);
            return call.apply(new NewTopic(source.name(), source.partitions(), replicas, settings));
        }
    }

    private TopicDescription alter(NewTopic topic) {
        Map<String, String> alterable = new TreeMap<>(topic.config());
        alterable.remove(DURABILITY);
        List<String> unset = alterable.containsKey(MESSAGE_SIZE) ? List.of() : List.of(MESSAGE_SIZE);
        return clusters.admin().alterTopic(topic.name(), alterable, unset);
    }

    /** Replaces a compacted copy that has missed a tombstone with an empty one. */
    void reset(TopicCopy topic) {
        TopicDescription old = clusters.targetTopics().get(topic.name());
        if (old == null
                || !old.id().equals(topic.target().id())
                || !clusters.loads().discard(old)) {
            return;
        }
        clusters.notice(
                topic.name() + ": the source removed a tombstone before it was copied, so the topic is copied again.");

        written.remove(old.id());
        int oldReplicas = old.partitions().get(0).replicas().size();
        clusters.loads()
                .create(new NewTopic(old.name(), old.partitions().size(), oldReplicas, old.config()), old.source());
    }
}
