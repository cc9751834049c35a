package io.gq.cli.restore;

import io.gq.core.NameGlobs;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that decide what is restored, and under which names. */
final class RestoreScope {

    @Option(
            names = "--topics",
            split = ",",
            paramLabel = "NAME",
            description = "Restore only these topics; * matches any characters. Default: everything.")
    List<String> topics = new ArrayList<>();

    @Option(
            names = "--exclude",
            split = ",",
            paramLabel = "NAME",
            description = "Leave out these topics; * matches any characters.")
    List<String> excluded = new ArrayList<>();

    @Option(
            names = "--config",
            paramLabel = "KEY=VALUE",
            description = "A topic setting that replaces the backup's in every restored topic. Repeatable.")
    Map<String, String> config = new LinkedHashMap<>();

    @Option(
            names = "--rename",
            paramLabel = "OLD=NEW",
            description = "Restore a topic under another name, along with its queue of the same name. Repeatable.")
    Map<String, String> topicNames = new LinkedHashMap<>();

    @Option(
            names = "--rename-queue",
            paramLabel = "OLD=NEW",
            description = "Restore a queue under another name. Repeatable.")
    Map<String, String> queueNames = new LinkedHashMap<>();

    @Option(
            names = "--end-offset",
            paramLabel = "PARTITION=OFFSET",
            description = "Restore only the records below this offset, for one topic and without its queues, delayed"
                    + " records and schedules. Repeatable; other partitions keep all their records.")
    Map<Integer, Long> endOffsets = new LinkedHashMap<>();

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Replication factor. Default: that of the backup, but at most the number of brokers.")
    @Nullable
    Integer replicas;

    @Option(names = "--skip-existing", description = "Leave out topics that exist, instead of failing.")
    boolean skipExisting;

    @Option(names = "--no-offsets", description = "Leave out the offsets and settings of consumer groups.")
    boolean noOffsets;

    @Option(
            names = "--security",
            negatable = true,
            description = "Restore users, tokens, issuers, ACLs, quotas and tenants, which needs a superuser."
                    + " Default: only without --topics.")
    @Nullable
    Boolean security;

    boolean everything() {
        return topics.isEmpty();
    }

    /** Whether the topic with this name in the backup is restored. */
    boolean selects(String name) {
        return (everything() || new NameGlobs(topics).test(name)) && !new NameGlobs(excluded).test(name);
    }

    /** Whether a topic of the backup would be restored under this name. */
    boolean isTarget(String name) {
        return topicNames.containsValue(name) || (!topicNames.containsKey(name) && selects(name));
    }

    String topicName(String saved) {
        return topicNames.getOrDefault(saved, saved);
    }

    boolean withSecurity() {
        return security == null ? everything() : security;
    }
}
