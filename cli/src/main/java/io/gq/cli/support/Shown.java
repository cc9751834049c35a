package io.gq.cli.support;

import io.gq.client.admin.PartitionDescription;
import io.gq.client.admin.ReplicaDescription;
import io.gq.client.admin.TopicDescription;
import io.gq.client.admin.TopicDetails;
import io.gq.core.service.TierState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Topics, as JSON and as text. */
public final class Shown {

    private static final int LINE_LENGTH_MAX = 100;

    private Shown() {}

    public static JsonObject json(TopicDescription topic) {
        JsonObject json =
                JsonObject.of("name", topic.name()).with("id", topic.id()).with("state", state(topic));
        if (!topic.source().isEmpty()) {
            json.put("source", topic.source());
        }
        if (!topic.annotations().isEmpty()) {
            json.put("annotations", new TreeMap<>(topic.annotations()));
        }
        json.put("partitions", topic.partitions().stream().map(Shown::json).toList());
        json.put("config", new TreeMap<>(topic.config()));
        return json;
    }

    public static String state(TopicDescription topic) {
        return topic.loading() ? "loading" : "open";
    }

    private static JsonObject json(PartitionDescription partition) {
        return JsonObject.of("partition", partition.partition())
                .with("leader", partition.leader())
                .with("term", partition.term())
                .with("replicas", partition.replicas())
                .with("group_id", partition.groupId());
    }

    public static JsonObject json(TopicDetails details) {
        return json(details.topic())
                .with("replicas", details.replicas().stream().map(Shown::json).toList());
    }

    private static JsonObject json(ReplicaDescription replica) {
        JsonObject json = JsonObject.of("partition", replica.partition())
                .with("node", replica.node())
                .with("role", replica.role())
                .with("term", replica.term())
                .with("last_index", replica.lastIndex())
                .with("commit_index", replica.commitIndex())
                .with("log_start_offset", replica.logStartOffset())
                .with("high_watermark", replica.highWatermark())
                .with("log_end_offset", replica.logEndOffset())
                .with("bytes", replica.bytes())
                .with("digest", replica.digest())
                .with("error", replica.error())
                .with("peer_id", replica.peerId());
        TierState tier = replica.tier();
        return tier == null ? json : json.with("tier", ShownTiers.json(tier));
    }

    /** Shows only the given settings, because the others are mostly defaults. */
    public static String text(TopicDescription topic, Collection<String> settings) {
        Table table = new Table("PARTITION", "LEADER", "TERM", "REPLICAS");
        for (PartitionDescription p : topic.partitions()) {
            table.row(p.partition(), leader(p), p.term(), list(p.replicas()));
        }
        return head(topic, settings) + table.text();
    }

    public static String text(TopicDetails details) {
        Table table = new Table("PARTITION", "NODE", "ROLE", "TERM", "START", "HIGH WATERMARK", "END", "BYTES", "NOTE");
        for (PartitionDescription p : details.topic().partitions()) {
            for (int node : p.replicas()) {
                ReplicaDescription replica = details.replicas().stream()
                        .filter(r -> r.partition() == p.partition() && r.node() == node)
                        .findFirst()
                        .orElse(null);
                if (replica == null) {
                    table.row(p.partition(), node, "NO ANSWER", "-", "-", "-", "-", "-", "");
                } else if (!replica.reachable()) {
                    table.row(p.partition(), node, replica.role(), "-", "-", "-", "-", "-", replica.error());
                } else {
                    table.row(
                            p.partition(),
                            node,
                            replica.role(),
                            replica.term(),
                            replica.logStartOffset(),
                            replica.highWatermark() < 0 ? "-" : replica.highWatermark(),
                            replica.logEndOffset(),
                            replica.bytes(),
                            replica.error());
                }
            }
        }
        return head(details.topic(), details.topic().config().keySet()) + table.text() + ShownTiers.text(details);
    }

    private static String head(TopicDescription topic, Collection<String> settings) {
        return "topic " + topic.name() + " (" + topic.id() + ")\n"
                + (topic.loading()
                        ? "state loading (read-only until its restore or import finishes, or it is promoted)\n"
                        : "")
                + (topic.source().isEmpty() ? "" : "source " + topic.source() + "\n")
                + config(topic, settings);
    }

    /** Starts every line with the same word, so that a search for it finds all settings. */
    private static String config(TopicDescription topic, Collection<String> settings) {
        List<String> lines = new ArrayList<>();
        new TreeMap<>(topic.config()).forEach((key, value) -> {
            if (!settings.contains(key)) {
                return;
            }
            String setting = key + "=" + value;
            int last = lines.size() - 1;
            if (last >= 0 && lines.get(last).length() + setting.length() + 2 <= LINE_LENGTH_MAX) {
                lines.set(last, lines.get(last) + ", " + setting);
            } else {
                lines.add("config " + setting);
            }
        });
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    }

    private static Object leader(PartitionDescription partition) {
        return partition.leader() == 0 ? "-" : partition.leader();
    }

    private static String list(List<Integer> nodes) {
        return nodes.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
