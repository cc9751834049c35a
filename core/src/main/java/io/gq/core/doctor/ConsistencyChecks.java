package io.gq.core.doctor;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Checks that the brokers agree on their versions and on the settings that must be the same everywhere. */
final class ConsistencyChecks {

    private static final String PEER_IDENTITIES = "peer_identities";

    private ConsistencyChecks() {}

    static List<Finding> versions(Survey survey) {
        if (survey.cluster().isEmpty()) {
            return Survey.missingMetadata();
        }
        Map<String, List<Integer>> byVersion = new TreeMap<>();
        survey.brokers()
                .forEach(broker -> byVersion
                        .computeIfAbsent(broker.version(), v -> new ArrayList<>())
                        .add(broker.node()));
        List<Integer> unknown = byVersion.remove("");
        int level = survey.cluster().get().featureLevel();
        int supported = survey.brokers().stream()
                .mapToInt(Survey.Broker::featureLevel)
                .min()
                .orElse(0);
        List<Finding> findings = new ArrayList<>();
        if (byVersion.size() > 1) {
            findings.add(Finding.warning(
                    "The brokers run different versions: " + spread(byVersion) + ".",
                    "Complete or roll back the upgrade, one broker at a time."));
        } else if (supported > level) {
            findings.add(Finding.warning(
                    "The cluster is at feature level " + level + ", but all brokers support " + supported + ".",
                    "Run gq-admin finalize-upgrade once you no longer need to roll back."));
        }
        if (unknown != null) {
            findings.add(
                    Finding.skipped("Not checked: the version of " + Finding.brokers(unknown) + ".", Survey.RUN_AGAIN));
        }
        return findings;
    }

    static List<Finding> settings(Survey survey) {
        Map<String, Map<String, List<Integer>>> shared = new TreeMap<>();
        Map<String, List<Integer>> overridden = new TreeMap<>();
        Set<Integer> unread = new TreeSet<>(survey.inspected().keySet());
        for (int node : new TreeSet<>(survey.settings().keySet())) {
            for (Survey.Setting setting : survey.settings().get(node)) {
                unread.remove(node);
                if (setting.key().equals("max_message_size")
                        || setting.key().equals("tiering.location")
                        || setting.key().equals(PEER_IDENTITIES)
                        || setting.key().startsWith("topics.")
                        || setting.key().startsWith("scaling.")) {
                    shared.computeIfAbsent(setting.key(), key -> new TreeMap<>())
                            .computeIfAbsent(comparable(setting), value -> new ArrayList<>())
                            .add(node);
                }
                if (setting.overridden()) {
                    overridden
                            .computeIfAbsent(setting.key(), key -> new ArrayList<>())
                            .add(node);
                }
            }
        }
        List<Finding> findings = new ArrayList<>();
        shared.forEach((key, byValue) -> {
            if (byValue.size() > 1) {
                findings.add(Finding.warning(
                        key + " differs: " + spread(byValue) + ".",
                        "Write the same value in every broker's configuration."));
            }
        });
        if (!overridden.isEmpty()) {
            findings.add(Finding.warning(
                    "A restart will revert " + spread(overridden) + ".",
                    "Add the values to the configuration file, or run gq-admin set-config --reset KEY."));
        }
        if (!unread.isEmpty()) {
            findings.add(Finding.skipped(
                    "Not checked: the settings of " + Finding.brokers(unread) + ".",
                    "Run gq-admin describe-config for the cause."));
        }
        findings.addAll(survey.missingReports("the settings"));
        return findings;
    }

    /** The order of the brokers' names has no meaning. */
    private static String comparable(Survey.Setting setting) {
        return setting.key().equals(PEER_IDENTITIES)
                ? Arrays.stream(setting.value().split(",", -1))
                        .map(String::strip)
                        .sorted()
                        .distinct()
                        .collect(Collectors.joining(","))
                : setting.value();
    }

    private static String spread(Map<String, List<Integer>> nodes) {
        return nodes.entrySet().stream()
                .map(entry -> entry.getKey() + " on " + Finding.brokers(entry.getValue()))
                .collect(Collectors.joining("; "));
    }
}
