package io.gq.cli.jobs;

import io.gq.client.jobs.NewJob;

/**
 * A job as the input describes it.
 *
 * @param replace whether it replaces a cancelled job with the same key and id
 * @param idGenerated whether the input had no id
 */
record InputJob(NewJob job, boolean replace, boolean idGenerated) {}
