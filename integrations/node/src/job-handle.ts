import { checkInteger, checkOptions, segment, TIMER_MS_MAX } from './checks.js';
import { encodeValue } from './codec.js';
import type { Encoder } from './encoder.js';
import {
  GqError,
  hasCode,
  ignoreNotFound,
  JobCancelledError,
  JobFailedError,
  ResultDroppedError,
  TimeoutError,
} from './errors.js';
import type { Limiter } from './limiter.js';
import { type JobStatus, statusOf } from './status.js';
import type * as wire from './wire.js';
import { checkStepName } from './workflow/limits.js';

/** @internal What a handle needs of its queue, which a child process or thread can provide too. */
export interface HandleEndpoint {
  readonly path: string;
  readonly encoder: Encoder | undefined;
  readonly jobCalls: Limiter;
  readonly jobWaits: Limiter;
  send<Response>(request: HandleRequest): Promise<Response>;
  deadline(since: number): number;
}

/** @internal The fields of a transport's `Request` that a handle sets. */
export interface HandleRequest {
  method: 'GET' | 'POST';
  path: string;
  query: Record<string, string | number | undefined>;
  body?: string;
  waitMs?: number;
  deadline?: number;
  atMostOnce?: boolean;
  signal?: AbortSignal;
}

export interface ResultOptions {
  /** The default is to wait without a limit. A timeout does not affect the job. */
  timeoutMs?: number;
  signal?: AbortSignal;
}

const WAIT_MS = 2_000;
/** While other waits need a connection, they take turns. */
const CONTENDED_WAIT_MS = 200;

/** Refers to a job by its id and key. */
export class JobHandle<Result = unknown> {
  readonly id: string;
  readonly key: string | undefined;
  readonly #endpoint: HandleEndpoint;

  /** @internal */
  constructor(endpoint: HandleEndpoint, id: string, key: string | undefined) {
    this.#endpoint = endpoint;
    this.id = id;
    this.key = key;
  }

  /** Returns undefined if the queue does not know the job. */
  async status(): Promise<JobStatus<Result> | undefined> {
    return this.#endpoint.jobCalls.run((since) => this.#get(since, 0)).catch(ignoreNotFound);
  }

  /**
   * Waits until the job has ended, or the job that has superseded it. Rejects with `JobFailedError`, `JobCancelledError`,
   * `ResultDroppedError` or `TimeoutError`.
   */
  async result(options: ResultOptions = {}): Promise<Result> {
    checkOptions(options, ['timeoutMs', 'signal']);
    const { timeoutMs, signal } = options;
    checkInteger('timeoutMs', timeoutMs, 1, TIMER_MS_MAX);
    signal?.throwIfAborted();
    const controller = new AbortController();
    const abort = () => controller.abort(signal?.reason);
    const expire = () => controller.abort(new TimeoutError(`Job ${this.id} did not end within ${timeoutMs} ms.`));
    const timer = timeoutMs === undefined ? undefined : setTimeout(expire, timeoutMs);
    signal?.addEventListener('abort', abort);
    try {
      return await this.#awaitResult(controller.signal);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
    }
  }

  /** Cancels the job, and aborts its signal if it is running. Rejects with the code `CONFLICT` if it has completed or died. */
  async cancel(): Promise<void> {
    try {
      await this.#change('cancel', false);
    } catch (error) {
      if (!hasCode(error, 'CONFLICT') || (await this.status())?.state !== 'cancelled') throw error;
    }
  }

  /** Returns a dead job to the queue, with its attempts reset. */
  retry(): Promise<void> {
    return this.#change('retry', true);
  }

  /** Ends a scheduled job's delay, backoff, sleep or debounce wait. */
  runNow(): Promise<void> {
    return this.#change('run-now', true);
  }

  /**
   * Sends a signal, which the job keeps until its handler calls `waitFor`. Repeating it succeeds. Rejects with the code
   * `CONFLICT` if the job is delayed or has ended, has the signal with another value, or its wait has timed out.
   *
   * @param value up to 64 KB; the default is true
   */
  async signal(name: string, value?: unknown): Promise<void> {
    checkStepName(name);
    try {
      await this.#change('signal', false, JSON.stringify({ name, value: encodeValue(value, this.#endpoint.encoder) }));
    } catch (error) {
      // If the broker does not know signals, the job may well exist.
      if (hasCode(error, 'UNKNOWN_RESOURCE') && error.message.includes("Path '/api/")) {
        throw new GqError('UNSUPPORTED_VERSION', 'Signals require brokers of version 0.5.0 or later.', {
          cause: error,
        });
      }
      throw error;
    }
  }

  async #awaitResult(signal: AbortSignal): Promise<Result> {
    const { jobWaits } = this.#endpoint;
    for (let handle: JobHandle<Result> = this; ; ) {
      const get = (since: number) => handle.#get(since, jobWaits.contended ? CONTENDED_WAIT_MS : WAIT_MS, signal);
      const job = await jobWaits.run(get, signal);
      if (job.supersededBy !== undefined) {
        handle = new JobHandle(this.#endpoint, job.supersededBy, job.key);
        continue;
      }
      if (job.resultDropped || job.state === 'ended') {
        const reason = job.resultDroppedReason ? `: ${job.resultDroppedReason}` : "; see its worker's log.";
        throw new ResultDroppedError(`Job ${job.id} has ended, but its result was not stored${reason}`);
      }
      if (job.state === 'completed') return job.result as Result;
      if (job.state === 'cancelled') throw new JobCancelledError(`Job ${job.id} was cancelled.`);
      if (job.state === 'dead') throw new JobFailedError(`Job ${job.id} is dead: ${job.history.at(-1)?.text ?? ''}`);
    }
  }

  async #get(since: number, waitMs: number, signal?: AbortSignal): Promise<JobStatus<Result>> {
    const query = { key: this.key, wait_ms: waitMs };
    const deadline = this.#endpoint.deadline(since);
    return statusOf(
      await this.#endpoint.send<wire.Job>({ method: 'GET', path: this.#path(), query, waitMs, deadline, signal }),
      this.#endpoint.encoder,
    );
  }

  async #change(action: string, atMostOnce: boolean, body?: string): Promise<void> {
    const path = `${this.#path()}/${action}`;
    const query = { key: this.key };
    await this.#endpoint.jobCalls.run((since) =>
      this.#endpoint.send({ method: 'POST', path, query, body, atMostOnce, deadline: this.#endpoint.deadline(since) }),
    );
  }

  #path(): string {
    return `${this.#endpoint.path}/jobs/${segment('id', this.id)}`;
  }
}

/** A job that the broker has acknowledged. */
export class EnqueuedJob<Result = unknown> extends JobHandle<Result> {
  /** False if the queue already knew the job, which includes a request that was retried after it had taken effect. */
  readonly created: boolean;

  /** @internal */
  constructor(endpoint: HandleEndpoint, id: string, key: string | undefined, created: boolean) {
    super(endpoint, id, key);
    this.created = created;
  }
}
