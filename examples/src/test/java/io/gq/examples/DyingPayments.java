package io.gq.examples;

import io.gq.client.GqClient;
import io.gq.client.half.Decision;
import io.gq.client.half.HalfMessage;
import io.gq.client.half.HalfMessageProducer;
import io.gq.client.producer.ProducerRecord;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;

/** A process that dies with one payment at each step between the prepare and the decision. */
public final class DyingPayments {

    static final int EXIT_CODE = 42;

    private DyingPayments() {}

    /** Returns the exit code of the process. */
    static int run(String database, String bootstrap, String topic, File output)
            throws IOException, InterruptedException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        DyingPayments.class.getName(),
                        database,
                        bootstrap,
                        topic)
                .redirectErrorStream(true)
                .redirectOutput(output)
                .start()
                .waitFor();
    }

    public static void main(String[] args) throws SQLException {
        String url = args[0];
        String topic = args[2];
        new DecisionTable(url);
        Payments payments = new Payments(url);
        HalfMessageProducer producer = GqClient.connect(args[1])
                .halfMessages()
                .producer(topic, HalfMessageTest.GROUP, any -> Decision.UNKNOWN)
                .checkAfter(Duration.ofMillis(200))
                .checkInterval(Duration.ofMillis(200))
                .checksMax(10_000)
                .build();
        producer.prepare(ProducerRecord.ofText(topic, "not begun"));
        HalfMessage open = producer.prepare(ProducerRecord.ofText(topic, "open"));
        HalfMessage booked = producer.prepare(ProducerRecord.ofText(topic, "booked"));
        Connection transaction = DriverManager.getConnection(url);
        transaction.setAutoCommit(false);
        Payments.write(transaction, open, "open", 1);
        payments.book(booked, "booked", 1);
        Runtime.getRuntime().halt(EXIT_CODE);
    }
}
