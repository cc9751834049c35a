package io.gq.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobWorker;
import io.gq.client.queue.QueueDepth;
import io.gq.junit.GqBroker;
import io.gq.junit.GqExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(GqExtension.class)
@Tag("node")
class OutboxTest {

    private static final String QUEUE = "confirmations";
    private static final Duration LONG = Duration.ofSeconds(30);

    @Test
    void shouldHaveOneJobForEachCommittedOrderWhenARelayDies(GqBroker broker, @TempDir Path folder) throws Exception {
        String url = "jdbc:h2:file:" + folder.resolve("shop");
        Path output = folder.resolve("relay.log");
        try (GqClient client = GqClient.connect(broker.bootstrap());
                JobQueue jobs = client.jobs(QUEUE).create(3)) {
            List<String> expected = placeOrders(url, 0, 100);
            int exit = DyingRelay.run(url, broker.bootstrap(), QUEUE, output.toFile());
            assertThat(exit).as("%s", Files.readString(output)).isEqualTo(DyingRelay.EXIT_CODE);
            assertThat(jobs.status(expected)).as("enqueued before it died").hasSameSizeAs(expected);

            expected.addAll(placeOrders(url, 100, 200));
            try (Connection database = DriverManager.getConnection(url);
                    Statement statement = database.createStatement()) {
                statement.execute("DROP TRIGGER dies");
                assertThat(new OutboxRelay(database, jobs).relay())
                        .as("nothing was deleted")
                        .isEqualTo(expected.size());
                assertThat(rows(statement)).isZero();
            }
            assertThat(doAll(client, jobs)).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    /** Every third one is rolled back. Returns the jobs of the others. */
    private static List<String> placeOrders(String url, int from, int to) throws SQLException {
        List<String> committed = new ArrayList<>();
        try (Connection database = DriverManager.getConnection(url)) {
            Orders orders = new Orders(database);
            for (int i = from; i < to; i++) {
                String id = Integer.toString(i);
                int pieces = i % 3;
                if (pieces == 0) {
                    assertThatThrownBy(() -> orders.place(id, pieces)).isInstanceOf(SQLException.class);
                } else {
                    orders.place(id, pieces);
                    committed.add("confirm-" + id);
                }
            }
        }
        return committed;
    }

    private static int rows(Statement statement) throws SQLException {
        try (ResultSet count = statement.executeQuery("SELECT COUNT(*) FROM outbox")) {
            count.next();
            return count.getInt(1);
        }
    }

    /** The ids of all jobs, as often as each was done. */
    private static Queue<String> doAll(GqClient client, JobQueue jobs) throws InterruptedException {
        Queue<String> done = new ConcurrentLinkedQueue<>();
        try (JobWorker worker = jobs.worker()
                .handle(job -> {
                    done.add(job.id());
                    return "";
                })
                .build()) {
            Thread thread = new Thread(worker::run, "jobs");
            thread.start();
            await().atMost(LONG).until(() -> {
                QueueDepth depth = client.queues().depth(QUEUE);
                return depth.ready() + depth.leased() + depth.waiting() == 0;
            });
            assertThat(worker.drain(LONG)).isTrue();
            thread.join();
        }
        return done;
    }
}
