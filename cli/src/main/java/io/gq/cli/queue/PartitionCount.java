package io.gq.cli.queue;

import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.admin.Admin;
import java.time.Duration;

/** Rejects a --partitions option that could have no effect. */
public final class PartitionCount {

    private PartitionCount() {}

    /** @throws UsageException if the topic exists with a different partition count */
    public static void check(GqClient client, Duration limit, String topic, int partitions) {
        try (Admin admin = client.admin().within(limit)) {
            int existing = partitions == 0
                    ? 0
                    : admin.findTopic(topic)
                            .map(found -> found.partitions().size())
                            .orElse(partitions);
            if (existing != partitions) {
                throw new UsageException("--partitions: " + partitions + " (expected: " + existing + ", because topic "
                        + topic + " already exists)");
            }
        }
    }
}
