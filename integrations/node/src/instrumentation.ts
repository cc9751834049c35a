import type { Middleware } from './worker/hooks.js';

/** A job that is about to be sent. */
export interface OutgoingJob {
  readonly queue: string;
  readonly type: string;
  /** Absent for a batch's completion job, whose id the broker chooses. */
  readonly id: string | undefined;
  /** A copy of the caller's headers. Changes before `send` are stored with the job. */
  readonly headers: Record<string, string>;
}

/** Observes both ends of a queue's jobs, for example to carry a trace or a tenant from the caller to the handler. */
export interface Instrumentation {
  /** Wraps the enqueue of each job, except those of schedules. Jobs are stored in the order of the calls of `send`. */
  enqueue?<Sent>(job: OutgoingJob, send: () => Promise<Sent>): Promise<Sent>;
  /** Wraps each attempt, outside the worker's own middleware. */
  attempt?: Middleware;
}
