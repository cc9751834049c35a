package io.gq.cli.mirror;

import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.core.source.SourceCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** Creates the copies, and keeps their partition counts and settings in line with the source. */
final class TargetTopics {

    private static final String DURABILITY = "durability";

    private final Clusters clusters;
    private final int replicas;
    private final Map<String, String> overrides;
    private final boolean copiesSettings;

    /** The settings last written, by topic id. gq spells some values differently, so they cannot be compared with the topic's. */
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

    NewTopic specification(SourceCluster.Topic source) {
        Map<String, String> settings = new TreeMap<>(source.settings());
        settings.putAll(overrides);
        return new NewTopic(source.name(), source.partitions(), replicas, settings);
    }

    TopicDescription prepare(TopicPlan plan) {
        SourceCluster.Topic source = plan.sourceTopic();
        NewTopic wanted = specification(source);
        TopicDescription target = plan.target();
        if (target == null) {
            target = create(wanted, Origin.of(clusters.source().clusterId(), source));
            source.notes().forEach(note -> clusters.notice(source.name() + ": " + note));
        }
        if (target.partitions().size() < source.partitions()) {
            target = clusters.admin().addPartitions(source.name(), source.partitions());
        }
        if (copiesSettings && !wanted.config().equals(written.get(target.id()))) {
            Map<String, String> alterable = new TreeMap<>(wanted.config());
            alterable.remove(DURABILITY);
            target = clusters.admin().alterTopic(source.name(), alterable, List.of());
            written.put(target.id(), wanted.config());
        }
        return target;
    }

    /** Replaces a compacted copy that has missed a tombstone with an empty one. */
    void reset(TopicCopy topic) {
        TopicDescription old = clusters.targetTopics().get(topic.name());
        if (old == null || !old.loading() || !old.id().equals(topic.target().id())) {
            return;
        }
        clusters.notice(
                topic.name() + ": the source removed a tombstone before it was copied, so the topic is copied again.");
        clusters.admin().deleteTopic(topic.name());
        written.remove(old.id());
        int oldReplicas = old.partitions().get(0).replicas().size();
        create(new NewTopic(old.name(), old.partitions().size(), oldReplicas, old.config()), old.source());
    }

    private TopicDescription create(NewTopic topic, String origin) {
        TopicDescription created = clusters.loads().create(topic, origin);
        written.put(created.id(), topic.config());
        return created;
    }
}
