import { invalid } from '../checks.js';
import { JobCancelledError, messageOf } from '../errors.js';
import type { Logger } from '../logger.js';
import type { StepId } from '../types.js';
import type { Job } from './job.js';

/** Wraps an attempt. `next` runs the remaining middleware and the handler. What it returns or throws is the outcome. */
export type Middleware = (job: Job, next: () => Promise<unknown>) => unknown;

/** The arguments of each event's listeners. Each attempt has `started`, and then exactly one of the others. */
export interface WorkerEvents {
  started: [job: Job];
  completed: [job: Job, result: unknown];
  /** The attempt threw or timed out, or the job no longer belongs to the worker. */
  failed: [job: Job, error: unknown];
  snoozed: [job: Job, delayMs: number];
  /** The job leaves the worker until a sleep, the wait for a signal, or its children have ended. */
  waiting: [job: Job, step: StepId];
  /** The worker has returned the job to the queue without using an attempt. */
  released: [job: Job];
}

export type Listener<Name extends keyof WorkerEvents> = (...values: WorkerEvents[Name]) => unknown;

/**
 * @internal Runs the handler inside the middleware, of which the first is outermost. It settles only once the handler has.
 *
 * @param overtaken is called with the outcome if that is decided while the handler still runs, and should abort it
 */
export async function wrap(
  middleware: readonly Middleware[],
  job: Job,
  handler: () => Promise<unknown>,
  overtaken: (outcome: PromiseSettledResult<unknown>) => void,
): Promise<unknown> {
  const running = new Set<Promise<unknown>>();
  const step = async (index: number): Promise<unknown> => {
    const current = middleware[index];
    if (!current) return handler();
    let pending: Promise<unknown> | undefined;
    const value = await current(job, () => {
      const rest: Promise<unknown> = step(index + 1).finally(() => {
        running.delete(rest);
        if (pending === rest) pending = undefined;
      });
      running.add(rest);
      pending = rest;
      return rest;
    });
    if (!pending) return value;
    // Middleware in the style of Express calls next() without returning it, which must not complete the job.
    const result = await pending;
    return value === undefined ? result : value;
  };
  const [outcome] = await Promise.allSettled([step(0)]);
  if (running.size > 0) {
    overtaken(outcome);
    await Promise.allSettled(running);
  }
  if (outcome.status === 'rejected') throw outcome.reason;
  return outcome.value;
}

/** @internal The reason with which a handler is aborted if middleware has not waited for it. */
export function overtakenError(): Error {
  return new JobCancelledError('Middleware has ended the attempt.');
}

/** @internal A worker's middleware and listeners. The lists are replaced on a change, so a running attempt is unaffected. */
export class Hooks {
  middleware: readonly Middleware[] = [];
  readonly #logger: Logger;
  readonly #listeners: { [Name in keyof WorkerEvents]: readonly Listener<Name>[] } = {
    started: [],
    completed: [],
    failed: [],
    snoozed: [],
    waiting: [],
    released: [],
  };

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  use(middleware: Middleware): void {
    if (typeof middleware !== 'function') throw invalid('middleware', middleware, 'a function');
    this.middleware = [...this.middleware, middleware];
  }

  on<Name extends keyof WorkerEvents>(name: Name, listener: Listener<Name>): void {
    if (typeof listener !== 'function') throw invalid('listener', listener, 'a function');
    Object.assign(this.#listeners, { [name]: [...this.#listenersOf(name), listener] });
  }

  off<Name extends keyof WorkerEvents>(name: Name, listener: Listener<Name>): void {
    Object.assign(this.#listeners, { [name]: this.#listenersOf(name).filter((each) => each !== listener) });
  }

  /** Never throws, and awaits no listener. */
  emit<Name extends keyof WorkerEvents>(name: Name, ...values: WorkerEvents[Name]): void {
    for (const listener of this.#listeners[name]) {
      (async () => listener(...values))().catch((error) => {
        this.#logger.warn(`A listener of '${name}' failed for job ${values[0].id}: ${messageOf(error)}`);
      });
    }
  }

  #listenersOf<Name extends keyof WorkerEvents>(name: Name): readonly Listener<Name>[] {
    if (Object.hasOwn(this.#listeners, name)) return this.#listeners[name];
    throw invalid('event', name, `one of ${Object.keys(this.#listeners).join(', ')}`);
  }
}
