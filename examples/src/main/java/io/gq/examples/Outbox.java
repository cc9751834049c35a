package io.gq.examples;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;

/** Jobs to be enqueued, in a table of the application's own database. */
final class Outbox {

    private Outbox() {}

    static void create(Connection database) throws SQLException {
        try (Statement statement = database.createStatement()) {
            statement.execute(
                    "CREATE TABLE IF NOT EXISTS outbox (id VARCHAR(255) PRIMARY KEY, payload VARCHAR NOT NULL)");
        }
    }

    /** Joins the caller's transaction, so the job is enqueued if and only if that commits. */
    static void add(Connection transaction, String id, String payload) throws SQLException {
        try (PreparedStatement insert =
                transaction.prepareStatement("INSERT INTO outbox (id, payload) VALUES (?, ?)")) {
            insert.setString(1, id);
            insert.setString(2, payload);
            insert.executeUpdate();
        }
    }
}
