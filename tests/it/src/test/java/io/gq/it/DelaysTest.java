package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.schedule.Scheduled;
import io.gq.client.schedule.Schedules;
import io.gq.core.ErrorCode;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Records that readers get later: listing, deleting and rejecting them. */
@Tag("cluster")
@SharedCluster
class DelaysTest {

    private static final int RECORDS = 3_000;

    @Test
    @Tag("smoke")
    void shouldShowAndTakeBackWhatWaits(ClusterFixture cluster) throws Exception {
        new Topics(cluster).create("reminders", 1, 3);
        AdminTool tool = new AdminTool(cluster);
        Path file = Files.writeString(cluster.dir().resolve("reminders.txt"), "call Ada\ncall Bob\n");
        assertThat(tool.gq("produce", "reminders", "--delay", "1h", "--file", file.toString())
                        .exit())
                .isZero();
        assertThat(tool.gq("schedule", "list", "reminders").out())
                .containsPattern("0-0 .* call Ada")
                .containsPattern("0-1 .* call Bob")
                .contains("2 records wait");
        assertThat(tool.gq("schedule", "list", "reminders", "--key", "ada").err())
                .contains("--key does not apply to gq schedule list");
        assertThat(tool.gq("schedule", "delete", "reminders", "0-0", "--max", "1")
                        .err())
                .contains("--max does not apply to gq schedule delete");
        assertThat(tool.gq("schedule", "delete", "reminders", "0-0").err()).contains("deleted: 1");
        assertThat(tool.gq("schedule", "delete", "reminders", "0-0").err()).contains("GQ-1800");

        assertThat(tool.gq("schedule", "create", "reminders", "tick", "--every", "1s", "--key", "clock")
                        .err())
                .contains("created: reminders 0-2");
        assertThat(tool.gq("consume", "reminders", "--from-beginning", "--max", "2")
                        .out())
                .isEqualTo("tick\ntick\n");
        assertThat(tool.gq(
                                "schedule",
                                "create",
                                "reminders",
                                "report",
                                "--cron",
                                "0 3 * * 1-5",
                                "--zone",
                                "Europe/Berlin")
                        .exit())
                .isZero();
        assertThat(tool.gq("schedule", "list", "reminders").out())
                .contains("every 1s")
                .contains("0 3 * * 1-5 Europe/Berlin");
    }

    @Test
    void shouldSayWhatIsWrongWithADelay(ClusterFixture cluster) throws Exception {
        new Topics(cluster).create("wrong", 1, 3);
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build()) {
            assertThatThrownBy(() -> producer.sendAndWait(
                            ProducerRecord.ofText("wrong", "x").header("gq-priority", "high")))
                    .isInstanceOfSatisfying(
                            GqException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_REQUEST))
                    .hasMessageContaining("header gq-priority: 'high'");
            assertThatThrownBy(() -> producer.sendAndWait(
                            ProducerRecord.ofText("wrong", "x").cron("61 * * * *", ZoneOffset.UTC)))
                    .hasMessageContaining("cron: '61 * * * *'")
                    .hasMessageContaining("expected: minute, hour, day");
            assertThatThrownBy(() -> client.schedules().cancel("wrong", 0, 17))
                    .isInstanceOfSatisfying(
                            GqException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNKNOWN_SCHEDULE));
        }
    }

    @Test
    void shouldPageDeleteByKeyAndDeliverBeyondTheFirstThousand(ClusterFixture cluster) throws Exception {
        new Topics(cluster).create("paged", 3, 3);
        AdminTool tool = new AdminTool(cluster);
        Instant due = Instant.now().plus(Duration.ofHours(1));
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build()) {
            for (int i = 0; i < RECORDS; i++) {
                var unused = producer.send(ProducerRecord.ofText("paged", i % 1_000 == 0 ? "wanted" : "other", "v" + i)
                        .toPartition(i % 3)
                        .deliverAt(due.plusSeconds(i % 7)));
            }
            producer.flush();
            List<Scheduled> listed = new ArrayList<>();
            String cursor = "";
            do {
                Schedules.Page page = client.schedules().list("paged", cursor, 700);
                listed.addAll(page.records());
                cursor = page.cursor();
            } while (!cursor.isEmpty());

            assertThat(listed)
                    .hasSize(RECORDS)
                    .doesNotHaveDuplicates()
                    .extracting(Scheduled::due)
                    .isSorted();
            assertThat(tool.gq("schedule", "delete", "paged", "--key", "wanted").err())
                    .contains("deleted: 3");
            Scheduled last = listed.get(RECORDS - 1);
            assertThat(tool.gq("schedule", "deliver", "paged", last.partition() + "-" + last.offset())
                            .exit())
                    .isZero();
            assertThat(tool.gq("consume", "paged", "--from-beginning", "--max", "1")
                            .out())
                    .isEqualTo(last.valueText() + "\n");
        }
    }
}
