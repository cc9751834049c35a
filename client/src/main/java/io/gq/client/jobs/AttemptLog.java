package io.gq.client.jobs;

import io.gq.client.internal.Futures;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a worker's failed attempts, and the outcomes that no broker has confirmed. Thread-safe. */
final class AttemptLog {

    private static final Logger LOG = LoggerFactory.getLogger(AttemptLog.class);

    private final Set<RunningJob> unconfirmed = ConcurrentHashMap.newKeySet();

    void failed(RunningJob job, Throwable failure) {
        guarded(() -> LOG.info("job failed {}", fields(job), failure));
    }

    void timedOut(RunningJob job, Duration timeout) {
        guarded(() -> LOG.info("job timed out {} timeout_ms={}", fields(job), timeout.toMillis()));
    }

    void deferred(RunningJob job) {
        guarded(() -> LOG.warn("earlier attempt has not returned, releasing the job until it does {}", fields(job)));
    }

    static void listenerFailed(JobEvent event, Throwable failure) {
        guarded(() -> LOG.warn("listener failed event={} {}", event.kind(), fields(event.job()), failure));
    }

    /** Logging runs the application's code, in filters and in an exception's methods, which must not prevent a settlement. */
    private static void guarded(Runnable logging) {
        try {
            logging.run();
        } catch (RuntimeException | Error e) {
            // The log is the only place to report it.
        }
    }

    void settling(RunningJob job, CompletableFuture<Void> settled) {
        unconfirmed.add(job);
        Futures.whenDone(settled, (done, failure) -> {
            if (unconfirmed.remove(job) && failure != null) {
                unconfirmed(job, failure.toString());
            }
        });
    }

    /** Reports the settlements that are still being retried, because the process may exit before they fail. */
    void closed() {
        for (RunningJob job : List.copyOf(unconfirmed)) {
            if (unconfirmed.remove(job)) {
                unconfirmed(job, "the worker closed before a broker responded");
            }
        }
    }

    private static void unconfirmed(RunningJob job, String cause) {
        LOG.warn("outcome was not confirmed, job may run again {} cause={}", fields(job), cause);
    }

    private static String fields(RunningJob job) {
        return "queue=" + job.queue() + " type=" + job.type() + " job=" + job.id() + " attempt=" + job.attempt();
    }
}
