import { isOutage } from './errors.js';

/** Each request needs a connection, and applications call `Promise.all` on thousands of handles. */
const TASKS_MAX = 64;

/** Runs a limited number of tasks at a time, in the order of the calls. */
export class Limiter {
  readonly #waiting = new Set<() => void>();
  #free = TASKS_MAX;
  #respondedAt = 0;

  get contended(): boolean {
    return this.#waiting.size > 0;
  }

  /** The task receives the start of its time, which excludes the wait behind requests that a broker has answered. */
  async run<Value>(task: (since: number) => Promise<Value>, signal?: AbortSignal): Promise<Value> {
    signal?.throwIfAborted();
    const calledAt = performance.now();
    if (this.#free > 0) this.#free--;
    else await this.#turn(signal);
    try {
      const value = await task(Math.max(calledAt, this.#respondedAt));
      this.#respondedAt = performance.now();
      return value;
    } catch (error) {
      if (!isOutage(error) && !signal?.aborted) this.#respondedAt = performance.now();
      throw error;
    } finally {
      const [next] = this.#waiting;
      if (next) next();
      else this.#free++;
    }
  }

  #turn(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const leave = () => {
        this.#waiting.delete(leave);
        signal?.removeEventListener('abort', leave);
        if (signal?.aborted) reject(signal.reason);
        else resolve();
      };
      this.#waiting.add(leave);
      signal?.addEventListener('abort', leave);
    });
  }
}
