package io.gq.examples;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;

/** Takes orders. Each has a job to confirm it, named {@code confirm-} and the order's id. */
final class Orders {

    private final Connection database;

    Orders(Connection database) throws SQLException {
        this.database = database;
        database.setAutoCommit(false);
        try (Statement statement = database.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS orders"
                    + " (id VARCHAR(100) PRIMARY KEY, pieces INT NOT NULL CHECK (pieces > 0))");
        }
        Outbox.create(database);
        database.commit();
    }

    /** @throws SQLException if the database rejects the order, in which case no job is created */
    void place(String id, int pieces) throws SQLException {
        try (PreparedStatement insert = database.prepareStatement("INSERT INTO orders (id, pieces) VALUES (?, ?)")) {
            Outbox.add(database, "confirm-" + id, pieces + " pieces");
            insert.setString(1, id);
            insert.setInt(2, pieces);
            insert.executeUpdate();
            database.commit();
        } catch (SQLException e) {
            database.rollback();
            throw e;
        }
    }
}
