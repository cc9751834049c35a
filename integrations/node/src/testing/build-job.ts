import { checkOptions } from '../checks.js';
import { decodeText } from '../codec.js';
import type { Encoder } from '../encoder.js';
import { JobCancelledError } from '../errors.js';
import { encodeJob } from '../new-job.js';
import type { Job } from '../worker/job.js';
import { RunningJob } from '../worker/running-job.js';
import { StoredJob } from './stored-job.js';

export interface BuildOptions<Payload> {
  payload?: Payload;
  /** The default is `test`. */
  type?: string;
  /** The default is random. */
  id?: string;
  key?: string;
  /** The default is `jobs`. */
  queue?: string;
  /** The default is 1. */
  attempt?: number;
  headers?: Record<string, string>;
  batch?: string;
  batchResult?: Job['batchResult'];
  encoder?: Encoder;
}

export interface TestJob<Payload = unknown> extends Job<Payload> {
  /** Everything that the handler has passed to `progress`, as a client would read it. */
  readonly reported: readonly unknown[];
  /** Aborts `signal`, by default as a cancellation does. */
  abort(reason?: Error): void;
}

/** Returns a job with which a test can call a handler. Its payload is encoded and decoded like that of a real one. */
export function buildJob<Payload = undefined>(options: BuildOptions<Payload> = {}): TestJob<Payload> {
  checkOptions(options, [
    'payload',
    'type',
    'id',
    'key',
    'queue',
    'attempt',
    'headers',
    'batch',
    'batchResult',
    'encoder',
  ]);
  const { payload, type = 'test', queue = 'jobs', attempt = 1, batchResult, encoder, ...rest } = options;
  const stored = new StoredJob(encodeJob(type, payload, rest, ['id', 'key', 'headers', 'batch'], encoder), 0);
  const controller = new AbortController();
  const reported: unknown[] = [];
  const job = new RunningJob(
    { name: queue, encoder },
    { ...stored.lease(), attempt, batch_result: batchResult },
    { signal: controller.signal, report: (progress) => reported.push(decodeText(progress)) },
  );
  const abort = (reason: Error = new JobCancelledError(`Job ${job.id} was cancelled.`)) => controller.abort(reason);
  return Object.assign(job as Job<Payload>, { reported, abort });
}
