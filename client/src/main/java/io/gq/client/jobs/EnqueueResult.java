package io.gq.client.jobs;

/** What the broker's acknowledgement said about an enqueued job. */
public enum EnqueueResult {
    /** The job was added to the queue. */
    NEW,
    /** The queue already knew a job with this key and id, and nothing changed. */
    KNOWN,
    /** The job is stored, but a broker before 0.3.0 does not report whether it was new. */
    UNREPORTED
}
