import { randomUUID } from 'node:crypto';
import { availableParallelism, hostname } from 'node:os';
import { checkInteger, checkOptions, invalid, YEAR_MS } from '../checks.js';
import { Pool } from '../isolation/pool.js';
import { Dispatcher } from './dispatcher.js';
import type { Executor } from './executor.js';
import { LocalHandlers } from './handlers.js';
import { Hooks, type Listener, type Middleware, type WorkerEvents } from './hooks.js';
import type { Handlers } from './job.js';
import { stopOnSignal } from './shutdown.js';
import type { Endpoints } from './sources.js';

export interface WorkerOptions {
  /** The number of jobs that run at a time. The default is 1, or the number of processors for handlers in a module. */
  concurrency?: number;
  /** Where the handlers of a module run. The default is `process`. */
  isolation?: 'process' | 'thread';
  /** The timeout of jobs that have none of their own. The default is no timeout. */
  timeoutMs?: number;
  /** How long running jobs may continue once the worker is stopping. The default is ten minutes. */
  drainTimeoutMs?: number;
  /** Limits the jobs that are leased before a slot is free; 0 turns prefetch off. The default is 2,000. */
  prefetch?: number;
  /** The worker's capabilities, which jobs can require. */
  tags?: readonly string[];
  /** Must be unique among the queue's workers. The default has the host name, the process id and a random part. */
  name?: string;
  /** Whether SIGTERM and SIGINT stop the worker. The default is true. */
  handleSignals?: boolean;
}

/** Runs the jobs of one or more queues until it is stopped. `Queue.work` creates it. */
export class Worker {
  readonly name: string;
  /**
   * Resolves once the worker has stopped. Rejects if it cannot start because of its settings, such as an invalid token;
   * unless the application handles that, Node.js exits with the error.
   */
  readonly done: Promise<void>;
  readonly #dispatcher: Dispatcher;
  readonly #hooks: Hooks;
  readonly #drainTimeoutMs: number;

  /** @internal */
  constructor(endpoints: Endpoints, handlers: Handlers | string | URL, options: WorkerOptions) {
    checkOptions(options, [
      'concurrency',
      'isolation',
      'timeoutMs',
      'drainTimeoutMs',
      'prefetch',
      'tags',
      'name',
      'handleSignals',
    ]);
    const { timeoutMs = 0, drainTimeoutMs = 600_000, prefetch, tags, handleSignals = true } = options;
    checkInteger('concurrency', options.concurrency, 1, 10_000);
    checkInteger('timeoutMs', timeoutMs, 0, YEAR_MS);
    checkInteger('drainTimeoutMs', drainTimeoutMs, 0, YEAR_MS);
    checkInteger('prefetch', prefetch, 0, 10_000);
    const [executor, concurrency] = executorOf(handlers, options, endpoints);
    const [{ logger }] = endpoints;
    const name = options.name ?? `${hostname()}-${process.pid}-${randomUUID().slice(0, 8)}`;
    this.name = name;
    this.#drainTimeoutMs = drainTimeoutMs;
    this.#hooks = new Hooks(logger);
    this.#dispatcher = new Dispatcher(endpoints, executor, this.#hooks, {
      name,
      concurrency,
      prefetch,
      timeoutMs,
      tags,
    });
    const ignoreSignals = handleSignals
      ? stopOnSignal(() => {
          logger.info(`Worker ${name} is finishing its running jobs. A second signal exits immediately.`);
          return this.stop();
        })
      : undefined;
    for (const { workers } of endpoints) workers.add(this);
    this.done = this.#dispatcher.done.finally(() => {
      ignoreSignals?.();
      for (const { workers } of endpoints) workers.delete(this);
    });
  }

  /** Wraps the attempts that start from now on. The first middleware is outermost. No job starts before `work` has returned. */
  use(middleware: Middleware): this {
    this.#hooks.use(middleware);
    return this;
  }

  /** Adds a listener, which is called before the broker has stored the outcome. Its errors are only logged. */
  on<Name extends keyof WorkerEvents>(name: Name, listener: Listener<Name>): this {
    this.#hooks.on(name, listener);
    return this;
  }

  off<Name extends keyof WorkerEvents>(name: Name, listener: Listener<Name>): this {
    this.#hooks.off(name, listener);
    return this;
  }

  /**
   * Stops leasing, releases the jobs that have not started, and waits for the running ones. Those that exceed the drain
   * timeout are aborted and released. Do not await it in a handler, for which it would wait.
   */
  async stop(options: Pick<WorkerOptions, 'drainTimeoutMs'> = {}): Promise<void> {
    checkOptions(options, ['drainTimeoutMs']);
    checkInteger('drainTimeoutMs', options.drainTimeoutMs, 0, YEAR_MS);
    this.#dispatcher.stop(options.drainTimeoutMs ?? this.#drainTimeoutMs);
    await this.done.catch(() => undefined);
  }
}

/** Returns the executor, and its default concurrency. */
function executorOf(
  handlers: Handlers | string | URL,
  options: WorkerOptions,
  endpoints: Endpoints,
): [Executor, number] {
  const { isolation } = options;
  const [{ logger }] = endpoints;
  if (typeof handlers !== 'string' && !(handlers instanceof URL)) {
    if (isolation !== undefined)
      throw invalid('handlers', handlers, "a module's path or URL, because isolation is set");
    return [new LocalHandlers(handlers, logger), options.concurrency ?? 1];
  }
  const size = options.concurrency ?? availableParallelism();
  const encodes = endpoints.some(({ encoder }) => encoder);
  return [new Pool({ module: handlers, isolation: isolation ?? 'process', size, encodes, logger }), size];
}
