import type { BatchCounts } from '../status.js';
import type { AnyJobs, JobType, PayloadOf, ResultOf } from '../types.js';
import type { Steps } from '../workflow/steps.js';

/** One attempt at a job. It can be destructured. */
export interface Job<Payload = unknown> {
  readonly id: string;
  readonly key: string;
  readonly type: string;
  /** The queue's name. A worker always sets it. */
  readonly queue?: string;
  /** Starts at 1, and returns to 1 when a new step is stored. */
  readonly attempt: number;
  /** Its type is declared, not validated. */
  readonly payload: Payload;
  /** The payload as it is stored. */
  readonly bytes: Uint8Array;
  readonly headers: Readonly<Record<string, string>>;
  /** The batch that counts this job. */
  readonly batch: string | undefined;
  /** For a completion job, how the jobs of its batch ended. */
  readonly batchResult: (BatchCounts & { batch: string }) | undefined;
  /** Aborted when the attempt times out, the job is cancelled, its lease is lost, or the drain timeout expires. */
  readonly signal: AbortSignal;
  /** Reports text or a JSON value of up to 500 characters. The latest one is sent at most twice a second. */
  readonly progress: (value: unknown) => void;
}

/**
 * A job with its steps, as every handler receives it.
 *
 * @typeParam Jobs the queue's job types, which its children must have
 */
// biome-ignore lint/suspicious/noExplicitAny: a handler that declares only its payload must fit every queue.
export interface WorkflowJob<Payload = unknown, Jobs = any> extends Job<Payload>, Steps<Jobs> {}

/** Handlers by job type. The type `''` stands for jobs without one. */
export type Handlers<Jobs = AnyJobs> = {
  [Type in JobType<Jobs>]?: (
    job: WorkflowJob<PayloadOf<Jobs, Type>, Jobs>,
  ) => ResultOf<Jobs, Type> | Promise<ResultOf<Jobs, Type>>;
};
