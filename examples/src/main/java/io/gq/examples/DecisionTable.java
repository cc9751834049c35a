package io.gq.examples;

import io.gq.client.half.Decision;
import io.gq.client.half.HalfMessage;
import io.gq.client.half.TransactionChecker;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Lets the database decide each half message. The local transaction and the checker both try to insert the message's id,
 * and the primary key admits only one of them. A checker that merely looked for the row could roll the message back just
 * before the transaction commits.
 */
final class DecisionTable implements TransactionChecker {

    /** The SQLSTATE of a duplicate key in H2 and PostgreSQL. */
    private static final String DUPLICATE_KEY = "23505";

    private final String url;

    DecisionTable(String url) throws SQLException {
        this.url = url;
        try (Connection database = DriverManager.getConnection(url);
                Statement statement = database.createStatement()) {
            statement.execute(
                    "CREATE TABLE IF NOT EXISTS decisions (id VARCHAR(255) PRIMARY KEY, committed BOOLEAN NOT NULL)");
        }
    }

    /**
     * Joins the caller's transaction, so the message is published if and only if that commits.
     *
     * @throws SQLException if a check has already rolled the message back; the transaction must then roll back too
     */
    static void claim(Connection transaction, HalfMessage message) throws SQLException {
        insert(transaction, message, true);
    }

    /** While the local transaction holds the row, the insert waits. A lock timeout throws, which counts as "unknown". */
    @Override
    public Decision check(HalfMessage message) throws SQLException {
        try (Connection database = DriverManager.getConnection(url)) {
            try {
                insert(database, message, false);
                return Decision.ROLLBACK; // the local transaction can no longer commit
            } catch (SQLException e) {
                if (!DUPLICATE_KEY.equals(e.getSQLState())) {
                    throw e;
                }
                return read(database, message);
            }
        }
    }

    private static void insert(Connection database, HalfMessage message, boolean committed) throws SQLException {
        try (PreparedStatement insert =
                database.prepareStatement("INSERT INTO decisions (id, committed) VALUES (?, ?)")) {
            insert.setString(1, message.id());
            insert.setBoolean(2, committed);
            insert.executeUpdate();
        }
    }

    private static Decision read(Connection database, HalfMessage message) throws SQLException {
        try (PreparedStatement select = database.prepareStatement("SELECT committed FROM decisions WHERE id = ?")) {
            select.setString(1, message.id());
            try (ResultSet row = select.executeQuery()) {
                if (!row.next()) {
                    return Decision.UNKNOWN;
                }
                return row.getBoolean(1) ? Decision.COMMIT : Decision.ROLLBACK;
            }
        }
    }
}
