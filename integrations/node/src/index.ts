export { Batch } from './batch.js';
export type { Encoder } from './encoder.js';
export { EnqueueManyError } from './enqueue-many-error.js';
export {
  GqError,
  JobCancelledError,
  JobFailedError,
  JobTypeConflictError,
  JobWaiting,
  PermanentError,
  ResultDroppedError,
  RetryError,
  Snooze,
  TimeoutError,
} from './errors.js';
export type { Instrumentation, OutgoingJob } from './instrumentation.js';
export { EnqueuedJob, JobHandle, type ResultOptions } from './job-handle.js';
export type { Logger } from './logger.js';
export type { EnqueueOptions, JobOptions, NewJob } from './new-job.js';
export { type JobCounts, type ListOptions, Queue } from './queue.js';
export type { QueueSettings } from './queue-settings.js';
export { type NewSchedule, type Schedule, Schedules } from './schedules.js';
export type { QueueOptions, TlsOptions } from './settings.js';
export type { BatchCounts, BatchStatus, JobState, JobStatus, JobStep } from './status.js';
export { type ClientCredentialsOptions, clientCredentialsGrant } from './tokens/grant.js';
export type { TokenSource } from './tokens/source.js';
export type { AnyJobs, JobType, PayloadOf, ResultOf, StepId } from './types.js';
export type { Listener, Middleware, WorkerEvents } from './worker/hooks.js';
export type { Handlers, Job, WorkflowJob } from './worker/job.js';
export { Worker, type WorkerOptions } from './worker/worker.js';
export type { ChildOptions, Children } from './workflow/steps.js';
