import { decode, decodeResult, decodeText, decodeValue, failWhenRead } from './codec.js';
import type { Encoder } from './encoder.js';
import type { StepId } from './types.js';
import type * as wire from './wire.js';

/** `ended` occurs only on a cluster with an unfinished upgrade, which did not keep the job's outcome. */
export type JobState = 'scheduled' | 'pending' | 'in_flight' | 'completed' | 'dead' | 'cancelled' | 'ended';

export interface JobStatus<Result = unknown> {
  id: string;
  key: string;
  type: string;
  state: JobState;
  priority: number;
  attempts: number;
  worker?: string;
  /** Absent in lists. */
  payload?: unknown;
  progress?: unknown;
  result?: Result;
  /** Whether the result was too large or could not be serialized. */
  resultDropped: boolean;
  resultDroppedReason?: string;
  enqueuedAt?: Date;
  startedAt?: Date;
  endedAt?: Date;
  /** The end of a scheduled job's delay, backoff or wait. */
  dueAt?: Date;
  batch?: string;
  /** The batch that a completion job still waits for. */
  afterBatch?: string;
  /** The ended attempts, each with the cause of its failure or with the result. */
  history: { endedAt: Date; worker: string; text: string }[];
  /** In the order in which they were first stored. Absent in lists, and if the job has none. */
  steps?: JobStep[];
  /** The step that a scheduled job waits for. */
  waitingFor?: JobStep;
  /** For a debounced job that was cancelled, the id of the job with the same key that runs in its place. */
  supersededBy?: string;
  debounceMs?: number;
  debounceMaxMs?: number;
}

/** Something that a job's handler has done or waits for, or a signal that the job has received. */
export interface JobStep extends StepId {
  /** Children are `starting` until all are enqueued. Only the wait for a signal times out. */
  state: 'starting' | 'waiting' | 'completed' | 'timed_out';
  value?: unknown;
  startedAt: Date;
  endedAt?: Date;
  /** Approximately when a sleep or the wait for a signal ends, while it is waiting. */
  dueAt?: Date;
  /** The batch of the children. */
  batch?: string;
  /** How the children ended. */
  batchResult?: BatchCounts;
}

export interface BatchCounts {
  completed: number;
  dead: number;
  cancelled: number;
}

export interface BatchStatus extends BatchCounts {
  /** The jobs that have not ended. */
  open: number;
  /** Absent until the batch is sealed. */
  completion?: JobStatus;
}

/** The broker represents "not due" as a time in the year 9999. */
const NEVER_MS = Date.UTC(9999, 0);

/** @internal */
export function dateOf(ms: number | undefined): Date | undefined {
  return ms === undefined || ms >= NEVER_MS ? undefined : new Date(ms);
}

/** @internal */
export function statusOf<Result>(job: wire.Job, encoder: Encoder | undefined): JobStatus<Result> {
  const status: JobStatus<Result> = {
    id: job.id,
    key: job.key,
    type: job.type,
    state: job.state,
    priority: job.priority,
    attempts: job.attempts,
    worker: job.worker,
    progress: decodeText(job.progress),
    resultDropped: job.result_dropped ?? false,
    resultDroppedReason: job.result_dropped_reason,
    enqueuedAt: dateOf(job.enqueued_ms),
    startedAt: dateOf(job.started_ms),
    endedAt: dateOf(job.ended_ms),
    dueAt: dateOf(job.retry_at_ms ?? job.due_ms),
    batch: job.batch,
    afterBatch: job.after_batch,
    history: job.history.map(({ ended_ms, worker, text }) => ({ endedAt: new Date(ended_ms), worker, text })),
    steps: job.steps?.map((step) => stepOf(step, encoder)),
    waitingFor: job.waiting_for && stepOf(job.waiting_for, encoder),
    supersededBy: job.superseded_by,
    debounceMs: job.debounce_ms,
    debounceMaxMs: job.debounce_max_ms,
  };
  try {
    status.payload = decode(job.payload, job.payload_format, encoder);
  } catch (error) {
    failWhenRead(status, 'payload', error);
  }
  try {
    status.result = decodeResult(job, encoder) as Result | undefined;
  } catch (error) {
    failWhenRead(status, 'result', error);
  }
  return status;
}

/** @internal */
export function stepOf(stored: wire.Step, encoder: Encoder | undefined): JobStep {
  const step: JobStep = {
    kind: stored.kind,
    name: stored.name,
    state: stored.state,
    startedAt: new Date(stored.started_ms),
    endedAt: dateOf(stored.ended_ms),
    dueAt: dateOf(stored.until_ms),
    batch: stored.batch,
    batchResult: stored.batch_result,
  };
  try {
    step.value = decodeValue(stored, encoder);
  } catch (error) {
    failWhenRead(step, 'value', error);
  }
  return step;
}
