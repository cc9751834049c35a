import { setImmediate as nextTurn } from 'node:timers/promises';
import { checkInteger, checkOptions, YEAR_MS } from '../checks.js';
import type { EnqueueOptions } from '../new-job.js';
import { Queue } from '../queue.js';
import type { QueueOptions } from '../settings.js';
import { dateOf, type JobStatus, statusOf } from '../status.js';
import type { AnyJobs } from '../types.js';
import { MemoryBroker } from './memory-broker.js';

export type TestQueueOptions = Pick<QueueOptions, 'logger' | 'encoder' | 'instrumentation'>;

export interface RecordedJob extends JobStatus {
  /** The options that the job was enqueued with, except those that the status has. */
  options: Omit<EnqueueOptions, 'id' | 'key' | 'priority' | 'batch' | 'debounceMs' | 'debounceMaxMs'>;
}

export interface DrainOptions {
  /**
   * How far the queue's clock advances, which also times out waits for signals. The default is as far as any job is
   * delayed, and a wait for a signal then continues.
   */
  forMs?: number;
}

const SKIPS_MAX = 1_000;

/** A queue in memory, which can stand in for a `Queue`. It records jobs, and runs them once it has a worker. */
export class TestQueue<Jobs = AnyJobs> extends Queue<Jobs> {
  readonly #broker: MemoryBroker;

  constructor(name = 'jobs', options: TestQueueOptions = {}) {
    checkOptions(options, ['logger', 'encoder', 'instrumentation']);
    const broker = new MemoryBroker();
    super(name, options, broker);
    this.#broker = broker;
    broker.workers = () => [...this.endpoint.workers].map((worker) => worker.name);
  }

  /** The current state of every job, in the order of the enqueues. */
  get jobs(): RecordedJob[] {
    return this.#broker.store.jobs.map((job) => {
      const { delay_ms, run_at_ms, timeout_ms, max_attempts, backoff_ms, ttl_ms, tags, headers, replace } = job.request;
      const options = {
        delayMs: delay_ms,
        runAt: dateOf(run_at_ms),
        timeoutMs: timeout_ms,
        maxAttempts: max_attempts,
        backoffMs: backoff_ms,
        ttlMs: ttl_ms,
        tags,
        headers,
        replace,
      };
      const set = Object.entries(options).filter(([, value]) => value !== undefined);
      return Object.assign(statusOf(job.status(), this.endpoint.encoder), { options: Object.fromEntries(set) });
    });
  }

  /** Resolves once the workers have run every job that they handle. It skips delays, backoffs, snoozes and sleeps. */
  async drain(options: DrainOptions = {}): Promise<void> {
    checkOptions(options, ['forMs']);
    checkInteger('forMs', options.forMs, 0, YEAR_MS);
    const { store } = this.#broker;
    const endsAt = store.now + (options.forMs ?? Infinity);
    const bounded = endsAt < Infinity;
    for (let skips = 0; ; skips++) {
      await this.#idle();
      const dueAt = bounded ? Math.min(endsAt, store.nextDeadline) : store.nextDueAt;
      if (dueAt === Infinity || store.now >= endsAt) return;
      if (skips === SKIPS_MAX && !bounded) {
        throw new Error(
          `Jobs are still scheduled after ${SKIPS_MAX} delays. If one repeats for ever, set forMs. ` +
            'A retry is also postponed while the handler of a timed-out attempt ignores its signal.',
        );
      }
      this.#broker.advanceTo(Math.max(dueAt, store.now), bounded);
    }
  }

  async #idle(): Promise<void> {
    // An enqueue that its caller has not awaited is sent at the end of the turn.
    for (await nextTurn(); !this.#broker.idle; await nextTurn()) await this.#broker.changed();
  }
}
