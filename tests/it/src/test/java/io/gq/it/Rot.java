package io.gq.it;

import static io.gq.it.cluster.Topics.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.it.cluster.DataFiles;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Topics;
import java.nio.file.Path;
import java.time.Duration;

/** A flipped byte in a file of a broker. */
record Rot(Path file, int position) {

    /** Flips a byte of a committed record. */
    static Rot in(FixtureBroker victim, Topics topics, String topic, String marker) {
        Path segment = DataFiles.segments(victim.dataDir(), topics.groupId(topic, 0)).stream()
                .filter(file -> !file.toString().contains("damaged"))
                .filter(file -> DataFiles.indexOf(DataFiles.read(file), bytes(marker), 0) >= 0)
                .findFirst()
                .orElseThrow();
        int position = DataFiles.indexOf(DataFiles.read(segment), bytes(marker), 0) + 3;
        DataFiles.flip(segment, position);
        return new Rot(segment, position);
    }

    /** Waits until the record lies on the disk again, whole, where it is served from, and all replicas are equal. */
    static void awaitMended(FixtureBroker victim, Topics topics, String topic, String marker) {
        String group = topics.groupId(topic, 0);
        await("replica on broker " + victim.node() + " rebuilt")
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> {
                    assertThat(DataFiles.ofGroup(victim.dataDir(), group))
                            .as("set aside")
                            .anyMatch(file -> file.toString().contains("damaged"));
                    assertThat(DataFiles.segments(victim.dataDir(), group).stream()
                                    .filter(file -> !file.toString().contains("damaged"))
                                    .filter(file -> DataFiles.indexOf(DataFiles.read(file), bytes(marker), 0) >= 0))
                            .as("whole again")
                            .hasSize(1);
                });
        topics.awaitReplicasEqual(topic);
    }
}
