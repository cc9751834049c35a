package io.gq.it.cluster;

import java.time.Duration;
import java.util.OptionalInt;

/** A broker from one start to its end. */
interface BrokerRun {

    boolean alive();

    /** Starts a graceful stop. */
    void requestStop();

    /** Starts the quickest stop that is possible. */
    void destroy();

    /** Returns the exit code, or nothing if the broker still runs after the timeout. An interrupt does not end the wait. */
    OptionalInt awaitExit(Duration timeout);
}
