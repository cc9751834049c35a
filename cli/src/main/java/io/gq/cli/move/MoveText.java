package io.gq.cli.move;

import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Table;
import io.gq.client.admin.ReplicaMove;
import io.gq.core.TopicPartition;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats moves as text and JSON. */
final class MoveText {

    private MoveText() {}

    static JsonObject json(TopicPartition partition, List<Integer> target) {
        return JsonObject.of("topic", partition.topic())
                .with("partition", partition.partition())
                .with("target", target);
    }

    static JsonObject json(ReplicaMove move) {
        return json(move.partition(), move.target())
                .with("origin", move.origin())
                .with("replicas", move.replicas())
                .with("state", state(move))
                .with("detail", move.detail())
                .with("bytes_copied", move.bytesCopied())
                .with("bytes_total", move.bytesTotal())
                .with("started_ms", move.started().toEpochMilli());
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
