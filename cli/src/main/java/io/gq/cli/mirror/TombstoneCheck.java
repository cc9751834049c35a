package io.gq.cli.mirror;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds compacted copies that have missed a tombstone. That can happen only while a mirror is further behind than
 * {@code delete.retention.ms}. So a partition is read in full once it has caught up after such a lag, and after a start,
 * since neither the time for which the mirror was down nor the source's settings during that time are known.
 */
final class TombstoneCheck {

    private final Clusters clusters;

    /** Partitions that have stayed close to the source since they were last checked. */
    private final Set<PartitionCopy> trusted = new HashSet<>();

    TombstoneCheck(Clusters clusters) {
        this.clusters = clusters;
    }

    void run(Collection<TopicCopy> topics, Consumer<TopicCopy> reload) {
        trusted.removeIf(partition -> !partition.topic().active());
        try (Verifier verifier = new Verifier(clusters)) {
            for (TopicCopy topic : topics) {
                try {
                    if (topic.compacted()
                            && topic.partitions().stream()
                                    .anyMatch(partition -> missedTombstone(partition, verifier))) {
                        trusted.addAll(topic.partitions());
                        reload.accept(topic);
                    }
                } catch (BrokerException e) {
                    topic.partitions().forEach(trusted::remove);
                    if (e.code() != ErrorCode.SOURCE_DIVERGED) {
                        throw e;
                    }
                    topic.stop(e);
                }
            }
        }
    }

    private boolean missedTombstone(PartitionCopy partition, Verifier verifier) {
        CopyProgress progress = partition.progress();
        if (!progress.caughtUpOnce()) {
            return false;
        }
        long lagMs = progress.takeLongestLag().toMillis();
        if (!trusted.add(partition) && lagMs < partition.topic().tombstoneRetentionMs()) {
            return false;
        }
        return verifier.compare(partition.topic(), partition.id(), progress.sourceStart(), progress.copiedEnd(), true)
                .missedTombstone();
    }
}
