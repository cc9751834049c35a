package io.gq.partition.log;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Work on files that the log's truth does not depend on. It runs after the writes before it are done, because they may still need a file that it
 * deletes.
 */
record Maintenance(String what, Work work) implements WriteQueue.Write {

    private static final Logger LOG = LoggerFactory.getLogger(Maintenance.class);

    interface Work {
        void run() throws IOException;
    }

    @Override
    public void perform(WriteQueue.Syncs syncs) {}

    @Override
    public void done(@Nullable Exception refused) {}

    void run() {
        try {
            work.run();
        } catch (IOException | RuntimeException e) {
            LOG.warn("maintenance failed what=\"{}\" cause=\"{}\"", what, e.toString());
        }
    }
}
