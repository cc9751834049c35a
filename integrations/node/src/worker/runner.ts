import { AsyncResource } from 'node:async_hooks';
import { DROPPED_RESULT, encodeResult } from '../codec.js';
import { JobCancelledError, messageOf, retryOf, TimeoutError } from '../errors.js';
import type { Logger } from '../logger.js';
import { Attempt, RunningJob } from './attempt.js';
import { causeOf } from './cause.js';
import type { Job } from './job.js';
import type { Lease } from './lease.js';
import type { Settlement } from './settler.js';

export type Handler = (job: Job) => unknown;

export interface RunnerListener {
  /** Called once for each attempt. It has no settlement if its lease is lost. */
  ended(lease: Lease, settlement: Settlement | undefined): void;
  /** Called once for each attempt, when its slot is free again. */
  freed(durationMs: number): void;
}

/** How long an aborted handler keeps its slot. */
const GRACE_MS = 1_000;
/** Bounds the memory that hung handlers can leak. Beyond it, a hung handler keeps its slot. */
const ABANDONED_MAX = 1_000;

/** Runs handlers, and decides how each attempt ends: by its handler, its timeout, or the loss of its lease. */
export class Runner {
  /** The attempts that occupy a slot. */
  readonly running = new Set<Attempt>();
  readonly #handlers: Map<string, Handler>;
  readonly #timeoutMs: number;
  readonly #logger: Logger;
  readonly #listener: RunnerListener;
  /** The async context in which the worker was started. Each attempt runs in its own copy. */
  readonly #context = new AsyncResource('gq.worker');
  /** The attempts that have ended although their handlers have not, by the identity of their jobs. */
  readonly #aborted = new Map<string, Attempt>();
  #abandoned = 0;

  constructor(handlers: Map<string, Handler>, timeoutMs: number, logger: Logger, listener: RunnerListener) {
    this.#handlers = handlers;
    this.#timeoutMs = timeoutMs;
    this.#logger = logger;
    this.#listener = listener;
  }

  async run(lease: Lease, now: number): Promise<void> {
    const attempt = new Attempt(lease, this.#timeoutMs, now);
    this.running.add(attempt);
    let outcome: () => Settlement;
    try {
      const result = await this.#call(new RunningJob(attempt));
      outcome = () => this.#completion(lease, result);
    } catch (error) {
      outcome = () => this.#failure(lease, error);
    }
    const endedAt = performance.now();
    this.#enforce(attempt, endedAt); // no timer can run while a handler blocks the event loop
    if (attempt.abortedAt === undefined) this.#listener.ended(lease, outcome());
    else if (this.#aborted.get(lease.identity) === attempt) this.#aborted.delete(lease.identity);
    if (this.running.delete(attempt)) this.#listener.freed(endedAt - now);
    else this.#abandoned--;
  }

  /** Whether an earlier attempt still runs. If its lease has expired, the worker may not have noticed yet. */
  stillRuns(lease: Lease): boolean {
    if (this.#aborted.size > 0 && this.#aborted.has(lease.identity)) return true;
    return lease.item.isolation !== 'none' && [...this.running].some((each) => each.lease.identity === lease.identity);
  }

  /** Ends the attempts that are overdue or lost, and takes the slots of handlers that ignore their signal. */
  review(now: number): void {
    for (const attempt of this.running) {
      this.#enforce(attempt, now);
      if (attempt.abortedAt !== undefined && now - attempt.abortedAt >= GRACE_MS) this.#abandon(attempt, now);
    }
  }

  /** Aborts the running jobs, and returns them to the queue without counting an attempt. */
  releaseAll(): void {
    for (const attempt of this.running) {
      if (attempt.abortedAt !== undefined) continue;
      this.#logger.warn(`Job ${attempt.lease.jobId} exceeded drainTimeoutMs, and returns to the queue.`);
      this.#abort(attempt, new JobCancelledError('The worker is stopping.'), { release: {} });
    }
  }

  /** Whether every handler that still occupies a slot was aborted, and has had its time to clean up. */
  drained(now: number): boolean {
    return [...this.running].every(({ abortedAt }) => abortedAt !== undefined && now - abortedAt >= GRACE_MS);
  }

  /** Asynchronous, so that a handler that throws immediately does not end within the call that starts it. */
  async #call(job: Job): Promise<unknown> {
    const handler = this.#handlers.get(job.type);
    if (!handler) throw new Error(`This worker has no handler for the type '${job.type}'. Is this a job queue?`);
    return this.#context.runInAsyncScope(() => new AsyncResource('gq.job')).runInAsyncScope(handler, undefined, job);
  }

  #enforce(attempt: Attempt, now: number): void {
    if (attempt.abortedAt !== undefined) return;
    const { lease } = attempt;
    if (lease.lost) {
      const message = `Job ${lease.jobId} was cancelled, or its lease expired.`;
      this.#logger.info(message);
      this.#abort(attempt, new JobCancelledError(message), undefined);
    } else if (attempt.overdue(now)) {
      const error = new TimeoutError(`The attempt did not end within ${attempt.timeoutMs} ms.`);
      error.stack = String(error); // the frames would be this package's, not the handler's
      this.#abort(attempt, error, this.#failure(lease, error));
    }
  }

  #abort(attempt: Attempt, reason: Error, settlement: Settlement | undefined): void {
    this.#aborted.set(attempt.lease.identity, attempt);
    attempt.abort(reason);
    this.#listener.ended(attempt.lease, settlement);
  }

  #abandon(attempt: Attempt, now: number): void {
    if (this.#abandoned === ABANDONED_MAX) return;
    this.#abandoned++;
    this.#logger.warn(
      this.#abandoned === ABANDONED_MAX
        ? `${ABANDONED_MAX} handlers have ignored their signal. Further ones keep their slots; restart this worker.`
        : `The handler of job ${attempt.lease.jobId} ignores its signal. The worker continues, but does not retry that job meanwhile.`,
    );
    this.running.delete(attempt);
    this.#listener.freed(now - attempt.startedAt);
  }

  #completion(lease: Lease, result: unknown): Settlement {
    try {
      return { complete: { result: encodeResult(result) } };
    } catch (error) {
      this.#logger.warn(`Job ${lease.jobId} has completed, but its result is dropped: ${messageOf(error)}`);
      return { complete: { result: DROPPED_RESULT } };
    }
  }

  #failure(lease: Lease, error: unknown): Settlement {
    const cause = causeOf(error);
    this.#logger.warn(`Attempt ${lease.item.attempt} of job ${lease.jobId} failed: ${cause}`);
    return { fail: { cause, ...retryOf(error) } };
  }
}
