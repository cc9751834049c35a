package io.gq.examples;

import io.gq.client.GqClient;
import io.gq.client.jobs.JobQueue;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;

/** Places three orders, of which the database rejects one, and prints which of them have a job. */
public final class OutboxExample {

    private static final String DATABASE = "jdbc:h2:mem:shop";

    private OutboxExample() {}

    public static void main(String[] args) throws SQLException {
        try (Connection shop = DriverManager.getConnection(DATABASE);
                Connection outbox = DriverManager.getConnection(DATABASE);
                GqClient client = GqClient.connect(args.length > 0 ? args[0] : AdminExample.BOOTSTRAP);
                JobQueue jobs = client.jobs("confirmations").create(3)) {
            Orders orders = new Orders(shop);
            OutboxRelay relay = new OutboxRelay(outbox, jobs);
            for (int pieces : List.of(2, 0, 5)) {
                String id = UUID.randomUUID().toString();
                try {
                    orders.place(id, pieces);
                } catch (SQLException e) {
                    System.out.println("refused: " + e.getMessage());
                }
                // A real application runs the relay continuously, in its own thread or process.
                relay.relay();
                System.out.println("order of " + pieces + " pieces: "
                        + jobs.status("confirm-" + id)
                                .map(job -> "a job, " + job.state())
                                .orElse("no job"));
            }
        }
    }
}
