import type { JobHandle } from '../job-handle.js';
import type { EnqueueOptions, NewJob } from '../new-job.js';
import type { BatchCounts } from '../status.js';
import type { JobType, ResultOf } from '../types.js';

/** A child's id and batch are chosen by its parent's step. */
export type ChildOptions = Omit<EnqueueOptions, 'id' | 'batch'>;

/** How the children of a job have ended. */
export interface Children<Result = unknown> extends BatchCounts {
  batch: string;
  /** In the order in which they were given. */
  jobs: JobHandle<Result>[];
}

/**
 * The calls that turn a handler into a workflow. After a failure, a crash or a wait, the handler runs again from its
 * start, and each call that has finished returns its stored outcome. A call is identified by its kind and name.
 *
 * A call that must wait rejects with `JobWaiting`, and the job leaves its worker even if the handler catches that.
 */
export interface Steps<Jobs> {
  /** Runs the function, at least once, unless its value is stored. Returns the stored value, of up to 64 KB, decoded like a result. */
  readonly step: <Value>(name: string, run: () => Value) => Promise<Awaited<Value>>;
  /** Continues after that time, of at most 366 days. */
  readonly sleep: (name: string, ms: number) => Promise<void>;
  /** Returns the value of the signal with this name, or undefined after the timeout. Its type is declared, not validated. */
  readonly waitFor: <Value = unknown>(name: string, options: { timeoutMs: number }) => Promise<Value | undefined>;
  /** Enqueues jobs into the same queue, and continues once all have ended. Each run must pass the same list. */
  readonly children: <Type extends JobType<Jobs>>(
    name: string,
    jobs: readonly (NewJob<Jobs, ChildOptions> & { type: Type })[],
  ) => Promise<Children<ResultOf<Jobs, Type>>>;
  /** Returns the value that `setCheckpoint` has last stored, without a request. */
  readonly checkpoint: {
    <Value = unknown>(name: string): Value | undefined;
    <Value>(name: string, fallback: Value): Value;
  };
  /** Stores or replaces a value, such as the cursor of a long loop. */
  readonly setCheckpoint: (name: string, value: unknown) => Promise<void>;
}
