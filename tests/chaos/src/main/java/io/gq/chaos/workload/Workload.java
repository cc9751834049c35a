package io.gq.chaos.workload;

import io.gq.testing.history.CheckResult;
import java.util.List;

/** Clients that run from their construction until {@link #stop}, through all faults. One thread calls these methods. */
public interface Workload extends AutoCloseable {

    /**
     * @param summary one line that shows how much the workload did
     * @param events its history, which is stored if the run does not pass
     */
    record Report(CheckResult result, String summary, List<?> events) {}

    /** Starts no more writes, and returns immediately. */
    void stop();

    /** Waits for what is in flight, reads the results and checks them. The cluster must be healthy. */
    Report finish();

    /** Ends all clients. It may be called more than once. */
    @Override
    void close();
}
