package io.gq.spring;

import io.gq.client.jobs.JobOperations;

/** Supplies the template with queues, which are in a cluster or in a test's memory. */
@FunctionalInterface
interface QueueAccess {

    /** Returns a queue without contacting a broker. */
    JobOperations get(String name);

    /** Returns a queue that existed a moment ago. */
    default JobOperations existing(String name) {
        return get(name);
    }
}
