package io.gq.examples;

import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.NewJob;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Moves jobs from the outbox to the cluster. A crash loses no job, because a row is deleted only after the broker has
 * acknowledged it. A row that is sent again is deduplicated by its id, so several relays may run concurrently.
 */
final class OutboxRelay {

    private static final int ROWS_MAX = 1_000;

    private final Connection database;
    private final JobQueue jobs;

    /** @param database a dedicated connection in auto-commit mode */
    OutboxRelay(Connection database, JobQueue jobs) {
        this.database = database;
        this.jobs = jobs;
    }

    /**
     * Moves up to 1,000 rows.
     *
     * @return the number of rows moved
     */
    int relay() throws SQLException {
        List<NewJob> found = read();
        jobs.enqueueAll(found); // returns when all are acknowledged, or throws
        delete(found);
        return found.size();
    }

    private List<NewJob> read() throws SQLException {
        List<NewJob> found = new ArrayList<>();
        try (PreparedStatement select = database.prepareStatement("SELECT id, payload FROM outbox LIMIT " + ROWS_MAX);
                ResultSet rows = select.executeQuery()) {
            while (rows.next()) {
                found.add(NewJob.ofText(rows.getString("id"), rows.getString("payload")));
            }
        }
        return found;
    }

    private void delete(List<NewJob> enqueued) throws SQLException {
        try (PreparedStatement delete = database.prepareStatement("DELETE FROM outbox WHERE id = ?")) {
            for (NewJob job : enqueued) {
                delete.setString(1, job.id());
                delete.addBatch();
            }
            delete.executeBatch();
        }
    }
}
