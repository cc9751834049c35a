package io.gq.core.service;

import io.gq.core.TopicPartition;
import io.gq.core.doctor.Inspection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Diagnoses, verifies, recovers and upgrades the cluster. Each call needs ALTER on the cluster. Thread-safe; no method blocks. */
public interface MaintenanceService {

    /** Reports on this broker's machine. */
    CompletableFuture<Inspected> inspect(Principal principal);

    /**
     * Reads all replicas of a partition, and returns a sentence for each corruption, difference or unreadable replica or object.
     *
     * @param readObjects downloads the objects of a tiered partition, instead of only listing them
     */
    CompletableFuture<List<String>> verify(Principal principal, String topic, int partition, boolean readObjects);

    /**
     * Lets distrusted replicas vote again, which loses the records that none of the voters has. Safe to retry.
     *
     * @param survivor the broker whose replica alone is kept, or 0 to let the broker choose
     * @param approved the replicas of a plan, or null to only make that plan
     */
    CompletableFuture<Recovery> recover(
            Principal principal,
            TopicPartition partition,
            boolean allowMissing,
            int survivor,
            @Nullable List<Trusted> approved);

    /** Recovers without naming a survivor. */
    default CompletableFuture<Recovery> recover(
            Principal principal, TopicPartition partition, boolean allowMissing, @Nullable List<Trusted> approved) {
        return recover(principal, partition, allowMissing, 0, approved);
    }

    /** Raises the feature level. A dry run fails like the real one. Safe to retry. */
    CompletableFuture<Upgrade> finalizeUpgrade(Principal principal, boolean dryRun);

    /**
     * Makes this broker's object store the cluster's current one, and returns its state before that. A dry run fails like the real one.
     * Safe to retry.
     *
     * @param approved the result of a dry run, or null to adopt the store in any state
     */
    CompletableFuture<Store> adoptStore(Principal principal, boolean dryRun, @Nullable Store approved);

    /** @param state its marker compared with the cluster's: current, unmarked, older or newer */
    record Store(String location, String state) {}

    /** @param report without a clock offset, which only the caller can compute from this broker's times of the request and the response */
    record Inspected(Inspection report, long receivedMs, long respondedMs) {}

    /** @param alone whether it becomes the only member, and all other replicas are abandoned */
    record Trusted(int broker, long lastTerm, long lastIndex, boolean alone) {
        public Trusted(int broker, long lastTerm, long lastIndex) {
            this(broker, lastTerm, lastIndex, false);
        }
    }

    /**
     * @param endOffset of the most complete voter; records from there on are lost
     * @param reportedEndOffset the end offset that the last leader reported, or 0 if that is unknown
     * @param leader 0 in a plan
     */
    record Recovery(List<Trusted> trusted, long endOffset, long reportedEndOffset, int leader) {
        public Recovery(List<Trusted> trusted, long endOffset, int leader) {
            this(trusted, endOffset, 0, leader);
        }
    }

    /** @param targetLevel the highest level that a broker supports */
    record Upgrade(int featureLevel, int targetLevel) {}
}
