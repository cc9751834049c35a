package io.gq.cli.mirror;

import io.gq.client.GqException;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.core.ErrorCode;
import io.gq.core.source.SourceCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Creates the copies, and keeps their partition counts and settings in line with the source. An import writes all settings. A promotion
 * writes only those that have changed in the source since, so that it keeps what an operator has altered in the copy. Not thread-safe.
 */
final class TargetTopics {

    /** The annotation of a topic that is or was compacted, here or in the source. */
    private static final String COMPACTED = "compacted";

    private final Clusters clusters;
    private final Overrides given;
    private final boolean promotion;
    private final Map<UUID, CopySettings> written = new HashMap<>();
    private final Set<UUID> compacted = new HashSet<>();
    private final Set<String> announced = new HashSet<>();

    /** The mirror's options, for the topics that a promotion creates; null if they are unknown. */
    private @Nullable Overrides inherited = Overrides.NONE;

    private TargetTopics(Clusters clusters, boolean promotion) {
        this.clusters = clusters;
        this.given = clusters.options().overrides();
        this.promotion = promotion;
    }

    static TargetTopics forImport(Clusters clusters) {
        return new TargetTopics(clusters, false);
    }

    static TargetTopics forPromotion(Clusters clusters) {
        return new TargetTopics(clusters, true);
    }

    /** Gives new copies the options that the existing ones have in common. */
    void inheritOptions(List<TopicPlan> plans) {
        List<Optional<Overrides>> options = plans.stream()
                .filter(plan -> plan.target() != null && plan.conflict() == null)
                .map(plan -> CopySettings.storedIn(plan.target())
                        .map(stored -> stored.overrides().with(given)))
                .distinct()
                .toList();
        inherited = options.size() == 1 ? options.get(0).orElse(null) : null;
    }

    /** Creates or updates the copy, and reports how it differs from the source. */
    TopicDescription prepare(TopicPlan plan) {
        SourceCluster.Topic source = plan.sourceTopic();
        TopicDescription target = plan.target();
        if (target == null) {
            SettingsChange change = change(source, null);
            String origin = Origin.of(clusters.source().clusterId(), source);
            target = change.apply(attempt -> clusters.loads().create(attempt.topic(), origin));
            target = clusters.annotate(target, annotations(source, target, change.settings()));
            written.put(target.id(), change.settings());
            inheritanceNote().ifPresent(note -> announce(source, note));
        }
        target = align(source, target);
        return target.partitions().size() < source.partitions()
                ? clusters.admin().addPartitions(source.name(), source.partitions())
                : target;
    }

    /** Updates the settings of an existing copy, and reports what changes and what still differs. */
    TopicDescription align(SourceCluster.Topic source, TopicDescription target) {
        if (compacted(source, target)) {
            compacted.add(target.id());
        }
        SettingsChange change = change(source, target);
        TopicDescription aligned = target;
        if (!change.settings().equals(written.get(target.id()))) {
            Map<String, String> annotations =
                    annotations(source, target, optionsUnknown(target) ? null : change.settings());
            aligned = change.apply(attempt -> write(target, attempt, annotations));
            written.put(target.id(), change.settings());
            changes(target, aligned).forEach(note -> clusters.notice(source.name() + ": " + note));
        }
        notes(source, aligned).forEach(note -> announce(source, note));
        return aligned;
    }

    /** Returns what {@link #prepare} would write. */
    SettingsChange change(SourceCluster.Topic source, @Nullable TopicDescription target) {
        CopySettings next = settings(source, target);
        Map<String, String> set = next.wanted();
        List<String> unset = new ArrayList<>();
        if (target != null) {
            CopySettings own = written.get(target.id());
            Optional<CopySettings> last = Optional.ofNullable(own).or(() -> CopySettings.storedIn(target));
            Map<String, String> before = last.map(CopySettings::wanted).orElse(Map.of());
            before.keySet().stream()
                    .filter(key -> !set.containsKey(key) && !key.equals(CopySettings.DURABILITY))
                    .filter(target.config()::containsKey)
                    .forEach(unset::add);
            if (optionsUnknown(target)) {
                set.clear();
                unset.clear();
            } else if (promotion || own != null) {
                set.entrySet().removeAll(before.entrySet());
            }
            set.remove(CopySettings.DURABILITY);
            if (own == null) {
                set.putAll(given.config());
            }
        }
        return new SettingsChange(
                new NewTopic(
                        source.name(), source.partitions(), next.overrides().replicas(), set),
                unset,
                next);
    }

    private CopySettings settings(SourceCluster.Topic source, @Nullable TopicDescription target) {
        Optional<Overrides> earlier = Optional.empty();
        if (promotion) {
            earlier = target == null
                    ? Optional.ofNullable(inherited)
                    : CopySettings.storedIn(target).map(CopySettings::overrides);
        }
        return new CopySettings(
                source.settings(), earlier.orElse(Overrides.NONE).with(given));
    }

    /** Any difference from the source may then be an override, so a promotion must not remove it. */
    private boolean optionsUnknown(TopicDescription target) {
        return promotion && CopySettings.storedIn(target).isEmpty();
    }

    private Map<String, String> annotations(
            SourceCluster.Topic source, TopicDescription target, @Nullable CopySettings settings) {
        Map<String, String> annotations = new HashMap<>(settings == null ? Map.of() : settings.annotations(target));
        if (compacted(source, target)) {
            annotations.put(COMPACTED, "true");
        }
        return annotations;
    }

    private TopicDescription write(TopicDescription target, SettingsChange change, Map<String, String> annotations) {
        try {
            return clusters.loads().update(target, change.topic().config(), change.unset(), annotations);
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            return change.isEmpty()
                    ? target
                    : clusters.admin().alterTopic(target.name(), change.topic().config(), change.unset());
        }
    }

    /** Records that compaction has removed stay removed when the policy changes, so any earlier policy counts. */
    boolean compacted(SourceCluster.Topic source, TopicDescription target) {
        return compacts(source.settings())
                || compacts(target.config())
                || target.annotations().containsKey(COMPACTED)
                || compacted.contains(target.id());
    }

    private static boolean compacts(Map<String, String> settings) {
        return settings.getOrDefault("cleanup_policy", "").contains("compact");
    }

    /** Returns a sentence for each difference between a copy and its source. */
    List<String> notes(SourceCluster.Topic source, TopicDescription target) {
        return notes(source, target, written.getOrDefault(target.id(), settings(source, target)));
    }

    List<String> notes(SourceCluster.Topic source, TopicDescription target, CopySettings settings) {
        List<String> notes = new ArrayList<>(source.notes());
        notes.addAll(settings.differences(target));
        int replicas = target.partitions().get(0).replicas().size();
        int asked = settings.overrides().replicas();
        if (asked == 0 ? replicas < source.replicas() : replicas != asked) {
            notes.add("The replication factor is " + replicas + " here and "
                    + (asked == 0 ? source.replicas() + " in the source" : asked + " in --replicas")
                    + ". To change it, use gq-admin set-replicas.");
        }
        return notes;
    }

    /** Returns the warning for a topic that a promotion creates without the mirror's options. */
    Optional<String> inheritanceNote() {
        return inherited == null
                ? Optional.of("The other copies record no common --config and --replicas, so this new one has only"
                        + " those of this command.")
                : Optional.empty();
    }

    static List<String> changes(TopicDescription before, TopicDescription after) {
        return new TreeMap<>(before.config())
                .entrySet().stream()
                        .filter(old -> !old.getValue().equals(after.config().get(old.getKey())))
                        .map(old -> old.getKey() + " changes from " + old.getValue() + " to "
                                + after.config().get(old.getKey()) + ".")
                        .toList();
    }

    private void announce(SourceCluster.Topic source, String note) {
        String text = source.name() + ": " + note;
        if (announced.add(text)) {
            clusters.notice(text);
        }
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
        compacted.remove(old.id());
        int oldReplicas = old.partitions().get(0).replicas().size();
        TopicDescription empty = clusters.loads()
                .create(new NewTopic(old.name(), old.partitions().size(), oldReplicas, old.config()), old.source());
        CopySettings.storedIn(old).ifPresent(settings -> clusters.annotate(empty, settings.annotations(empty)));
    }
}
