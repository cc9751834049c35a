import { checkInteger, checkOptions, TIMER_MS_MAX } from './checks.js';
import { type Endpoint, segment } from './endpoint.js';
import {
  hasCode,
  ignoreNotFound,
  JobCancelledError,
  JobFailedError,
  ResultDroppedError,
  TimeoutError,
} from './errors.js';
import { type JobStatus, statusOf } from './status.js';
import type * as wire from './wire.js';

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
  readonly #endpoint: Endpoint;

  /** @internal */
  constructor(endpoint: Endpoint, id: string, key: string | undefined) {
    this.#endpoint = endpoint;
    this.id = id;
    this.key = key;
  }

  /** Returns undefined if the queue does not know the job. */
  async status(): Promise<JobStatus<Result> | undefined> {
    return this.#endpoint.jobCalls.run((since) => this.#get(since, 0)).catch(ignoreNotFound);
  }

  /** Waits until the job has ended. Rejects with `JobFailedError`, `JobCancelledError`, `ResultDroppedError` or `TimeoutError`. */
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

  /** Ends a scheduled job's delay or backoff. */
  runNow(): Promise<void> {
    return this.#change('run-now', true);
  }

  async #awaitResult(signal: AbortSignal): Promise<Result> {
    const { jobWaits } = this.#endpoint;
    for (;;) {
      const get = (since: number) => this.#get(since, jobWaits.contended ? CONTENDED_WAIT_MS : WAIT_MS, signal);
      const job = await jobWaits.run(get, signal);
      if (job.resultDropped || job.state === 'ended') {
        const reason = job.resultDroppedReason ? `: ${job.resultDroppedReason}` : "; see its worker's log.";
        throw new ResultDroppedError(`Job ${this.id} has ended, but its result was not stored${reason}`);
      }
      if (job.state === 'completed') return job.result as Result;
      if (job.state === 'cancelled') throw new JobCancelledError(`Job ${this.id} was cancelled.`);
      if (job.state === 'dead') throw new JobFailedError(`Job ${this.id} is dead: ${job.history.at(-1)?.text ?? ''}`);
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

  async #change(action: string, atMostOnce: boolean): Promise<void> {
    const path = `${this.#path()}/${action}`;
    const query = { key: this.key };
    await this.#endpoint.jobCalls.run((since) =>
      this.#endpoint.send({ method: 'POST', path, query, atMostOnce, deadline: this.#endpoint.deadline(since) }),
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
  constructor(endpoint: Endpoint, id: string, key: string | undefined, created: boolean) {
    super(endpoint, id, key);
    this.created = created;
  }
}
