const PREFETCH_MS = 100;
const PREFETCH_MAX = 2_000;
const SHORT_JOB_MS = 50;
const SHORT_JOBS_MIN = 10;

/** Derives from the handlers' durations how many jobs to prefetch, and when they need a confirmation. */
export class Pace {
  readonly #concurrency: number;
  readonly #prefetchMax: number;
  #meanMs = 0;
  /** The number of short jobs since the last long one. */
  #streak = 0;

  constructor(concurrency: number, prefetchMax = PREFETCH_MAX) {
    this.#concurrency = concurrency;
    this.#prefetchMax = prefetchMax;
  }

  finished(durationMs: number): void {
    this.#meanMs += (durationMs - this.#meanMs) / Math.min(20, this.#streak + 1);
    this.#streak = durationMs < SHORT_JOB_MS ? this.#streak + 1 : 0;
  }

  /** Discards the streak once it predicts nothing: the queue has run empty, or prefetched jobs had to be released. */
  reset(): void {
    this.#streak = 0;
  }

  /** A tenth of a second's work. It grows with the streak, so that a few short jobs do not attract many long ones. */
  get prefetch(): number {
    const work = Math.floor((this.#concurrency * PREFETCH_MS) / Math.max(this.#meanMs, 0.001));
    return Math.min(this.#prefetchMax, 2 * this.#streak, work);
  }

  /** How long after a confirmation a job may start. A round trip before each job would dominate short ones. */
  get trustMs(): number {
    return this.#streak >= SHORT_JOBS_MIN ? 250 : 25;
  }
}
