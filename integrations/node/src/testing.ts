// The entry point gq-jobs/testing.

export { type BuildOptions, buildJob, type TestJob } from './testing/build-job.js';
export { type DrainOptions, type RecordedJob, TestQueue, type TestQueueOptions } from './testing/test-queue.js';
