import { AsyncResource } from 'node:async_hooks';
import { completionOf } from '../codec.js';
import { JobCancelledError, JobWaiting, retryOf, snoozeOf, TimeoutError } from '../errors.js';
import type { Logger } from '../logger.js';
import type { StepId } from '../types.js';
import { Attempt, GRACE_MS } from './attempt.js';
import { causeOf } from './cause.js';
import type { Executor } from './executor.js';
import { type Hooks, overtakenError, wrap } from './hooks.js';
import type { Lease } from './lease.js';
import type { Settlement } from './settler.js';
import type { StepSaver } from './step-saver.js';

export interface RunnerListener {
  /** Called once for each attempt. It has no settlement if its lease is lost. */
  ended(lease: Lease, settlement: Settlement | undefined): void;
  /** Called once for each attempt, when its slot is free again. */
  freed(durationMs: number): void;
}

type Outcome =
  | { kind: 'completed'; result: unknown }
  | { kind: 'failed' | 'lost'; error: unknown }
  | { kind: 'snoozed'; delayMs: number }
  | { kind: 'waiting'; step: StepId }
  | { kind: 'released' };

/** How long a job may wait for a child, which happens if one dies after the job was leased for it. */
const WAIT_MS_MAX = 5_000;
/** Bounds the memory that hung handlers can leak. Beyond it, a hung handler keeps its slot. */
const ABANDONED_MAX = 1_000;

/** Runs handlers, and decides how each attempt ends: by its handler, its timeout, or the loss of its lease. */
export class Runner {
  /** The attempts that occupy a slot. */
  readonly running = new Set<Attempt>();
  readonly #executor: Executor;
  /** How long an aborted handler keeps its slot. A kill follows the grace period, and takes a moment. */
  readonly #graceMs: number;
  readonly #hooks: Hooks;
  readonly #timeoutMs: number;
  readonly #logger: Logger;
  readonly #listener: RunnerListener;
  /** The async context in which the worker was started. Each attempt runs in its own copy. */
  readonly #context = new AsyncResource('gq.worker');
  /** The attempts that have ended although their handlers have not, by the identity of their jobs. */
  readonly #aborted = new Map<string, Attempt>();
  /** The outcomes of aborted attempts that wait for the kill, so that no retry can start beside their handlers. */
  readonly #withheld = new Map<Attempt, Outcome>();
  #abandoned = 0;

  constructor(executor: Executor, hooks: Hooks, timeoutMs: number, logger: Logger, listener: RunnerListener) {
    this.#executor = executor;
    this.#graceMs = executor.kills ? 1.5 * GRACE_MS : GRACE_MS;
    this.#hooks = hooks;
    this.#timeoutMs = timeoutMs;
    this.#logger = logger;
    this.#listener = listener;
  }

  async run(lease: Lease, saver: StepSaver, now: number): Promise<void> {
    const attempt = this.#context.runInAsyncScope(
      () => new Attempt(lease, saver, this.#reviewOne, this.#timeoutMs, now),
    );
    this.running.add(attempt);
    let outcome: Outcome;
    try {
      outcome = { kind: 'completed', result: await attempt.context.runInAsyncScope(this.#start, this, attempt) };
    } catch (error) {
      outcome = outcomeOf(error);
    }
    attempt.workflow.close();
    const endedAt = performance.now();
    this.#enforce(attempt, endedAt); // no timer can run while a handler blocks the event loop
    if (attempt.abortedAt === undefined) this.#end(attempt, outcome);
    else this.#stopped(attempt);
    if (this.running.delete(attempt)) this.#listener.freed(endedAt - now);
    else this.#abandoned--;
  }

  /** Whether an earlier attempt still runs. If its lease has expired, the worker may not have noticed yet. */
  stillRuns(lease: Lease): boolean {
    if (this.#aborted.size > 0 && this.#aborted.has(lease.identity)) return true;
    return lease.item.isolation !== 'none' && [...this.running].some((each) => each.lease.identity === lease.identity);
  }

  /** Whether a running attempt still needs its lease, as it does until its child is killed. */
  unsettled(attempt: Attempt): boolean {
    return attempt.abortedAt === undefined || this.#withheld.has(attempt);
  }

  /** Ends the attempts that are overdue or lost, and takes the slots of handlers that ignore their signal. */
  review(now: number): void {
    for (const attempt of this.running) {
      this.#enforce(attempt, now);
      if (attempt.abortedAt === undefined || now - attempt.abortedAt < this.#graceMs) continue;
      this.#endWithheld(attempt);
      this.#abandon(attempt, now);
    }
  }

  /** Aborts the running jobs, and returns them to the queue without counting an attempt. */
  releaseAll(): void {
    for (const attempt of this.running) {
      if (attempt.abortedAt !== undefined) continue;
      this.#logger.warn(`Job ${attempt.lease.jobId} exceeded drainTimeoutMs, and returns to the queue.`);
      this.#abort(attempt, new JobCancelledError('The worker is stopping.'), { kind: 'released' });
    }
  }

  /** Whether every handler that still occupies a slot was aborted, and has had its time to clean up. */
  drained(now: number): boolean {
    return [...this.running].every(({ abortedAt }) => abortedAt !== undefined && now - abortedAt >= this.#graceMs);
  }

  /** Never throws, so that a handler that throws immediately does not end within the call that starts it. */
  #start(attempt: Attempt): Promise<unknown> {
    const { job, lease, workflow } = attempt;
    this.#hooks.emit('started', job);
    const outermost = lease.endpoint.instrumentation.attempt;
    const middleware = outermost ? [outermost, ...this.#hooks.middleware] : this.#hooks.middleware;
    const execute = () => workflow.run(() => this.#executor.run(attempt));
    if (middleware.length === 0) return execute();
    const handler = async () => {
      attempt.throwIfAborted();
      const result = await execute();
      attempt.throwIfAborted(); // middleware must not commit the work of an attempt that has failed
      return result;
    };
    const overtaken = (decided: PromiseSettledResult<unknown>) => {
      if (attempt.abortedAt !== undefined) return;
      const outcome: Outcome =
        decided.status === 'rejected' ? outcomeOf(decided.reason) : { kind: 'completed', result: decided.value };
      this.#abort(attempt, overtakenError(), outcome);
    };
    return workflow.run(() => wrap(middleware, job, handler, overtaken));
  }

  readonly #reviewOne = (attempt: Attempt): void => {
    if (this.running.has(attempt)) this.#enforce(attempt, performance.now());
  };

  #enforce(attempt: Attempt, now: number): void {
    if (attempt.abortedAt !== undefined) return;
    const { lease } = attempt;
    if (lease.lost) {
      const message = `Job ${lease.jobId} was cancelled, or its lease expired.`;
      this.#logger.info(message);
      const error = new JobCancelledError(message);
      this.#abort(attempt, error, { kind: 'lost', error });
    } else if (attempt.waitingSince !== undefined) {
      if (!attempt.overdue(now) && now - attempt.waitingSince < WAIT_MS_MAX) return;
      const message = `Job ${lease.jobId} could not start in time, and returns to the queue.`;
      this.#logger.warn(message);
      this.#abort(attempt, new JobCancelledError(message), { kind: 'released' });
    } else if (attempt.overdue(now)) {
      const error = new TimeoutError(`The attempt did not end within ${attempt.timeoutMs} ms.`);
      error.stack = String(error); // the frames would be this package's, not the handler's
      this.#abort(attempt, error, { kind: 'failed', error });
    }
  }

  #abort(attempt: Attempt, reason: Error, outcome: Outcome): void {
    this.#aborted.set(attempt.lease.identity, attempt);
    attempt.abort(reason);
    if (this.#executor.kills) this.#withheld.set(attempt, outcome);
    else this.#end(attempt, outcome);
  }

  #stopped(attempt: Attempt): void {
    if (this.#aborted.get(attempt.lease.identity) === attempt) this.#aborted.delete(attempt.lease.identity);
    this.#endWithheld(attempt);
  }

  #endWithheld(attempt: Attempt): void {
    const outcome = this.#withheld.get(attempt);
    this.#withheld.delete(attempt);
    if (outcome) this.#end(attempt, outcome);
  }

  #end(attempt: Attempt, outcome: Outcome): void {
    const settlement = attempt.context.runInAsyncScope(this.#conclude, this, attempt, outcome);
    this.#listener.ended(attempt.lease, settlement);
  }

  /** Reports the outcome to the log and the listeners. The settlement comes first, so that no listener can change it. */
  #conclude(attempt: Attempt, outcome: Outcome): Settlement | undefined {
    const { job } = attempt;
    switch (outcome.kind) {
      case 'completed': {
        const settlement = this.#completion(attempt, outcome.result);
        this.#hooks.emit('completed', job, outcome.result);
        return settlement;
      }
      case 'failed':
      case 'lost': {
        const settlement = outcome.kind === 'failed' ? this.#failure(attempt, outcome.error) : undefined;
        this.#hooks.emit('failed', job, outcome.error);
        return settlement;
      }
      case 'snoozed':
        this.#hooks.emit('snoozed', job, outcome.delayMs);
        return { release: { delay_ms: outcome.delayMs } };
      case 'waiting':
        this.#hooks.emit('waiting', job, outcome.step);
        return { release: {} };
      case 'released':
        this.#hooks.emit('released', job);
        return { release: {} };
    }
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

  #completion({ lease, encoded }: Attempt, result: unknown): Settlement {
    // An object is encoded again if middleware may have changed it.
    const unchanged =
      encoded && encoded.value === result && (typeof result !== 'object' || this.#hooks.middleware.length === 0);
    const complete = unchanged ? encoded.completion : completionOf(result, lease.endpoint.encoder);
    if ('result_dropped' in complete) {
      this.#logger.warn(`Job ${lease.jobId} has completed, but its result is dropped: ${complete.result_dropped}`);
    }
    return { complete };
  }

  #failure({ job }: Attempt, error: unknown): Settlement {
    const cause = causeOf(error);
    this.#logger.warn(`Attempt ${job.attempt} of job ${job.id} failed: ${cause}`);
    return { fail: { cause, ...retryOf(error) } };
  }
}

function outcomeOf(error: unknown): Outcome {
  const delayMs = snoozeOf(error);
  if (delayMs === undefined) return { kind: 'failed', error };
  return error instanceof JobWaiting ? { kind: 'waiting', step: error.step } : { kind: 'snoozed', delayMs };
}
