package io.gq.broker.host;

import io.gq.broker.data.BootRecord;
import io.gq.broker.data.DataDirectory;
import io.gq.core.BrokerException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out at the start whether the disk may have forgotten what was not synced, and sees to it that a stop leaves no doubt. */
public final class SyncedStop {

    private static final Logger LOG = LoggerFactory.getLogger(SyncedStop.class);

    private final DataDirectory data;
    private final BootRecord record;
    private volatile boolean storageFailed;

    private SyncedStop(DataDirectory data, BootRecord record) {
        this.data = data;
        this.record = record;
    }

    /** Before any group is opened: replicas that may have forgotten something are marked for good, then the new run is recorded. */
    public static SyncedStop begin(DataDirectory data, Optional<String> bootId, NodeHost host) {
        BootRecord record = new BootRecord(data.files(), data.path(), bootId);
        if (record.mayHaveForgotten()) {
            host.distrustUnsynced();
        }
        record.running();
        return new SyncedStop(data, record);
    }

    /** A write or a sync failed: nobody knows any more what is on the disk, and this run will not count as stopped cleanly. */
    void storageFailed() {
        storageFailed = true;
    }

    /** Closes the host, syncs what it left unsynced, and records that. */
    public void close(NodeHost host) {
        List<Path> unsynced = host.unsynced();
        host.close();
        if (storageFailed) {
            return;
        }
        try {
            data.sync(unsynced);
            record.stopped();
        } catch (IOException | BrokerException e) {
            LOG.error("cannot sync all data during shutdown cause={}", e.toString());
        }
    }
}
