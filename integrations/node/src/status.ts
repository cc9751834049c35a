import { decode, decodeResult, decodeText, failWhenRead } from './codec.js';
import type { Encoder } from './encoder.js';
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
  /** The end of a scheduled job's delay or backoff. */
  dueAt?: Date;
  batch?: string;
  /** The batch that a completion job still waits for. */
  afterBatch?: string;
  /** The ended attempts, each with the cause of its failure or with the result. */
  history: { endedAt: Date; worker: string; text: string }[];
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
