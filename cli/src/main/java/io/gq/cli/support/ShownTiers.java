package io.gq.cli.support;

import io.gq.client.admin.ReplicaDescription;
import io.gq.client.admin.TopicDetails;
import io.gq.core.service.TierState;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/** Shows where the records of a tiered topic are stored. */
final class ShownTiers {

    private ShownTiers() {}

    static JsonObject json(TierState tier) {
        JsonObject json = JsonObject.of("local_start_offset", tier.localStartOffset())
                .with("uploaded_end_offset", tier.uploadedEndOffset())
                .with("remote_bytes", tier.remoteBytes())
                .with("upload_lag_bytes", tier.uploadLagBytes())
                .with("total_bytes", tier.totalBytes())
                .with("failure", tier.failure());
        TierState.Hold hold = tier.hold();
        return hold == null
                ? json
                : json.with("hold", JsonObject.of("kind", hold.kind()).with("offset", hold.offset()));
    }

    /** Returns a row for each partition, from its leader if that has responded. Empty if the topic is not tiered. */
    static String text(TopicDetails details) {
        Comparator<ReplicaDescription> authority = Comparator.comparing(
                        (ReplicaDescription replica) -> replica.role().equals("LEADER"))
                .thenComparingLong(ReplicaDescription::commitIndex);
        Map<Integer, ReplicaDescription> reporters = new TreeMap<>();
        details.replicas().stream()
                .filter(replica -> replica.tier() != null)
                .forEach(replica -> reporters.merge(replica.partition(), replica, BinaryOperator.maxBy(authority)));
        if (reporters.isEmpty()) {
            return "";
        }
        Table table = new Table(
                "PARTITION",
                "LOCAL START",
                "UPLOADED TO",
                "LOCAL BYTES",
                "REMOTE BYTES",
                "UPLOAD LAG BYTES",
                "DISK HELD BY",
                "FAILURE");
        reporters.forEach((partition, replica) -> {
            TierState tier = Objects.requireNonNull(replica.tier());
            TierState.Hold hold = tier.hold();
            table.row(
                    partition,
                    tier.localStartOffset(),
                    tier.uploadedEndOffset(),
                    replica.bytes(),
                    tier.remoteBytes(),
                    tier.uploadLagBytes(),
                    hold == null ? "-" : hold.kind().replace('_', ' ') + " at " + hold.offset(),
                    tier.failure());
        });
        return "\ntiered storage\n" + table.text();
    }
}
