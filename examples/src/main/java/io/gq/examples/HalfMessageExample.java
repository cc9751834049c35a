package io.gq.examples;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.NewTopic;
import io.gq.client.half.Decision;
import io.gq.client.half.HalfMessageProducer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.ErrorCode;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;

/** Books three payments, of which the database rejects one, and publishes a record for each of the others. */
public final class HalfMessageExample {

    private static final String DATABASE = "jdbc:h2:mem:payments;DB_CLOSE_DELAY=-1";
    private static final String TOPIC = "payments";

    private HalfMessageExample() {}

    public static void main(String[] args) throws SQLException {
        Payments payments = new Payments(DATABASE);
        try (GqClient client = GqClient.connect(args.length > 0 ? args[0] : AdminExample.BOOTSTRAP)) {
            createTopic(client);
            try (HalfMessageProducer producer = client.halfMessages()
                    .producer(TOPIC, "billing", new DecisionTable(DATABASE))
                    .build()) {
                for (int cents : List.of(250, 0, 990)) {
                    String id = UUID.randomUUID().toString();
                    Decision decision = producer.send(
                            ProducerRecord.ofText(TOPIC, id, cents + " cents"),
                            message -> payments.book(message, id, cents));
                    System.out.println("payment of " + cents + " cents: " + decision);
                }
            }
        }
    }

    private static void createTopic(GqClient client) {
        try (Admin admin = client.admin()) {
            admin.createTopic(NewTopic.of(TOPIC, 3, 0));
        } catch (GqException e) {
            if (e.code() != ErrorCode.TOPIC_EXISTS) {
                throw e;
            }
        }
    }
}
