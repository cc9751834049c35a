import { checkOptions } from '../checks.js';
import { decodeText } from '../codec.js';
import type { Encoder } from '../encoder.js';
import { JobCancelledError } from '../errors.js';
import { encodeJob } from '../new-job.js';
import { type JobStatus, type JobStep, statusOf, stepOf } from '../status.js';
import type { WorkflowJob } from '../worker/job.js';
import { RunningJob } from '../worker/running-job.js';
import { Workflow } from '../workflow/workflow.js';
import { PresetHost, type Presets } from './preset-host.js';
import { StoredJob } from './stored-job.js';

export interface BuildOptions<Payload> extends Presets {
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
  batchResult?: WorkflowJob['batchResult'];
  encoder?: Encoder;
}

export interface TestJob<Payload = unknown> extends WorkflowJob<Payload> {
  /** Everything that the handler has passed to `progress`, as a client would read it. */
  readonly reported: readonly unknown[];
  /** The preset steps, and those that the handler has stored. */
  readonly steps: readonly JobStep[];
  /** The children that the handler has enqueued. */
  readonly enqueued: readonly JobStatus[];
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
    'steps',
    'checkpoints',
    'signals',
    'timedOut',
    'children',
  ]);
  const {
    payload,
    type = 'test',
    queue = 'jobs',
    attempt = 1,
    batchResult,
    encoder,
    id,
    key,
    headers,
    batch,
  } = options;
  const rest = { id, key, headers, batch };
  const stored = new StoredJob(encodeJob(type, payload, rest, ['id', 'key', 'headers', 'batch'], encoder), 0);
  const controller = new AbortController();
  const reported: unknown[] = [];
  const { signal } = controller;
  const host = new PresetHost(queue, encoder, options, signal);
  const job = new RunningJob(
    { name: queue, encoder },
    { ...stored.lease(), attempt, batch_result: batchResult },
    { signal, workflow: new Workflow(host, host.steps.all), report: (progress) => reported.push(decodeText(progress)) },
  );
  const abort = (reason: Error = new JobCancelledError(`Job ${job.id} was cancelled.`)) => controller.abort(reason);
  return Object.defineProperties(Object.assign(job, { reported, abort }) as WorkflowJob, {
    steps: { get: () => host.steps.all.map((step) => stepOf(step, encoder)) },
    enqueued: { get: () => host.store.jobs.map((child) => statusOf(child.status(), encoder)) },
  }) as TestJob<Payload>;
}
