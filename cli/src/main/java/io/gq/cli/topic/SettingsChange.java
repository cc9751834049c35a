package io.gq.cli.topic;

import io.gq.cli.support.Change;
import io.gq.cli.support.Topics;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.client.queue.QueueDescription;
import io.gq.client.queue.Queues;
import io.gq.core.ErrorCode;
import io.gq.core.service.TopicService;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The effect of {@code alter-topic}.
 *
 * @param after the settings afterwards, in the cluster's spelling if {@code validated}
 */
record SettingsChange(TopicDescription topic, Map<String, String> after, boolean validated) {

    private static final String POLICY = "cleanup_policy";
    private static final String DURABILITY = "durability";
    private static final String KAFKA_PREFIX = TopicService.KAFKA_SETTING_PREFIX;

    /** @throws GqException if the cluster would reject the change */
    static SettingsChange of(Admin admin, String name, Map<String, String> set, List<String> unset) {
        TopicDescription topic = Topics.require(admin, name);
        Map<String, String> wanted = new HashMap<>(topic.config());
        for (String key : unset) {
            if (set.containsKey(key)) {
                throw invalid(key + " cannot be both set and unset");
            }
            if (wanted.remove(key) == null && !key.startsWith(KAFKA_PREFIX)) {
                throw invalid("--unset: '" + key + "' (expected: a setting that gq-admin describe-topic shows)");
            }
        }
        wanted.putAll(set);
        Optional<Map<String, String>> validated = Topics.validateLike(admin, new NewTopic(name, 1, 1, wanted));
        SettingsChange change = new SettingsChange(topic, validated.orElse(wanted), validated.isPresent());
        if (change.validated() && change.changes(DURABILITY)) {
            throw invalid("The durability of topic '" + name + "' cannot be changed; create another topic instead.");
        }
        return change;
    }

    boolean removesRecords() {
        return lowers("retention_ms") || lowers("retention_bytes") || enables("compact") || enables("delete");
    }

    /** Fails if the topic would be compacted although it stores dead letters. */
    void checkDeadLetters(Admin admin, Queues queues) {
        if (enables("compact")
                && Stream.concat(
                                queues.list().stream().map(QueueDescription::deadLetterTopic),
                                admin.routes().list().stream()
                                        .map(status -> status.route().rules().deadLetterTopic()))
                        .anyMatch(topic.name()::equals)) {
            throw invalid("Topic '" + topic.name() + "' cannot be compacted, because it stores dead letters.");
        }
    }

    Change describe() {
        Change change = new Change("alter topic " + topic.name());
        TreeSet<String> keys = new TreeSet<>(topic.config().keySet());
        keys.addAll(after.keySet());
        keys.stream()
                .filter(this::changes)
                .forEach(key -> change.with(key + ": " + topic.config().getOrDefault(key, "unset") + " -> "
                        + after.getOrDefault(key, "the default")));
        if (removesRecords()) {
            change.with("Records that the new settings do not retain are deleted for good.");
        }
        return validated
                ? change
                : change.with("The values are shown as typed, because this login cannot preview a topic.");
    }

    private boolean changes(String key) {
        return !Objects.equals(topic.config().get(key), after.get(key));
    }

    /** A value that the cluster has not normalized may be lower. */
    private boolean lowers(String key) {
        return changes(key) && (!validated || bound(after, key) < bound(topic.config(), key));
    }

    private static long bound(Map<String, String> settings, String key) {
        long value = Long.parseLong(settings.getOrDefault(key, "-1"));
        return value < 0 ? Long.MAX_VALUE : value;
    }

    private boolean enables(String cleanup) {
        return after.getOrDefault(POLICY, "delete").contains(cleanup)
                && !topic.config().getOrDefault(POLICY, "delete").contains(cleanup);
    }

    private static GqException invalid(String message) {
        return new GqException(ErrorCode.INVALID_CONFIG, message);
    }
}
