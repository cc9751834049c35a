package io.gq.examples;

import io.gq.client.half.Decision;
import io.gq.client.half.HalfMessage;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;

/** Books payments in a database, each together with the decision of its half message. */
final class Payments {

    private final String url;

    Payments(String url) throws SQLException {
        this.url = url;
        try (Connection database = DriverManager.getConnection(url);
                Statement statement = database.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS payments"
                    + " (id VARCHAR(100) PRIMARY KEY, cents INT NOT NULL CHECK (cents > 0))");
        }
    }

    /**
     * Runs the local transaction.
     *
     * @return ROLLBACK if the database rejects the payment, or a check has rolled the message back first
     * @throws SQLException if the outcome is unknown, as after a connection is lost during the commit
     */
    Decision book(HalfMessage message, String id, int cents) throws SQLException {
        try (Connection transaction = DriverManager.getConnection(url)) {
            transaction.setAutoCommit(false);
            try {
                write(transaction, message, id, cents);
            } catch (SQLException e) {
                transaction.rollback();
                return Decision.ROLLBACK;
            }
            transaction.commit();
            return Decision.COMMIT;
        }
    }

    static void write(Connection transaction, HalfMessage message, String id, int cents) throws SQLException {
        DecisionTable.claim(transaction, message);
        try (PreparedStatement insert =
                transaction.prepareStatement("INSERT INTO payments (id, cents) VALUES (?, ?)")) {
            insert.setString(1, id);
            insert.setInt(2, cents);
            insert.executeUpdate();
        }
    }
}
