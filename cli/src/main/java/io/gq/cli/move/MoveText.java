package io.gq.cli.move;

import io.gq.cli.support.Table;
import io.gq.client.admin.ReplicaMove;
import io.gq.core.TopicPartition;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats moves as text and JSON. */
final class MoveText {

    private MoveText() {}

    static Map<String, Object> json(TopicPartition partition, List<Integer> target) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("topic", partition.topic());
        json.put("partition", partition.partition());
        json.put("target", target);
        return json;
    }

    static Map<String, Object> json(ReplicaMove move) {
        Map<String, Object> json = json(move.partition(), move.target());
        json.put("origin", move.origin());
        json.put("replicas", move.replicas());
        json.put("state", state(move));
        json.put("detail", move.detail());
        json.put("bytes_copied", move.bytesCopied());
        json.put("bytes_total", move.bytesTotal());
        json.put("started_ms", move.started().toEpochMilli());
        return json;
    }

    static String table(List<ReplicaMove> moves) {
        Table table = new Table("TOPIC", "PARTITION", "REPLICAS", "TARGET", "STATE", "PROGRESS", "DETAIL");
        for (ReplicaMove move : moves) {
            table.row(
                    move.partition().topic(),
                    move.partition().partition(),
                    nodes(move.replicas()),
                    nodes(move.target()),
                    state(move),
                    progress(move),
                    move.detail());
        }
        return table.text();
    }

    /** One line that names a blocked move if there is one, and otherwise the largest copy. */
    static String summary(List<ReplicaMove> moves) {
        ReplicaMove shown = Collections.max(
                moves,
                Comparator.<ReplicaMove, Boolean>comparing(move -> move.state().equals("BLOCKED"))
                        .thenComparingLong(ReplicaMove::bytesTotal));
        return count(moves.size()) + " left; " + shown.partition() + ": " + shown.detail()
                + (shown.bytesTotal() == 0 ? "" : ", " + progress(shown));
    }

    static String count(int partitions) {
        return partitions + (partitions == 1 ? " partition" : " partitions");
    }

    private static String progress(ReplicaMove move) {
        return move.bytesTotal() == 0
                ? "-"
                : String.format(
                        Locale.ROOT,
                        "%d%% of %.1f MB",
                        100 * move.bytesCopied() / move.bytesTotal(),
                        move.bytesTotal() / 1e6);
    }

    private static String state(ReplicaMove move) {
        return move.state().toLowerCase(Locale.ROOT);
    }

    private static String nodes(List<Integer> nodes) {
        return nodes.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
