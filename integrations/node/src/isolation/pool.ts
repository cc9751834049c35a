import { EventEmitter, once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { invalid } from '../checks.js';
import { decodeResult } from '../codec.js';
import { type Attempt, GRACE_MS } from '../worker/attempt.js';
import { causeOf } from '../worker/cause.js';
import type { Executor } from '../worker/executor.js';
import { Child, type ChildSettings } from './child.js';
import { IN_CHILD } from './protocol.js';

type Listener = Parameters<Executor['open']>[0];

/** The pause before replacing a child that has ended without running a job. */
const RESTART_MS = 1_000;
/** Bounds the memory of threads that cannot be killed. Beyond it, such a thread is replaced only once it has ended. */
const STUCK_MAX = 16;

/** Keeps a number of children that have loaded a module's handlers, and gives each attempt to an idle one. */
export class Pool implements Executor {
  readonly kills = true;
  types: readonly string[] = [];
  readonly #settings: ChildSettings;
  readonly #size: number;
  readonly #children = new Set<Child>();
  readonly #events = new EventEmitter().setMaxListeners(0);
  #closed = false;

  constructor(settings: Omit<ChildSettings, 'module'> & { module: string | URL; size: number }) {
    const { module, isolation, size } = settings;
    if (isolation !== 'process' && isolation !== 'thread')
      throw invalid('isolation', isolation, "'process' or 'thread'");
    if (IN_CHILD in globalThis) {
      throw new Error(
        'A module of handlers must not start a worker for a module. Move the call of work to another file.',
      );
    }
    const url = typeof module === 'string' && !module.startsWith('file:') ? pathToFileURL(module) : module;
    this.#settings = { ...settings, module: String(url) };
    this.#size = size;
  }

  get capacity(): number {
    let usable = 0;
    for (const child of this.#children) if (child.usable) usable++;
    return usable;
  }

  open(listener: Listener): void {
    for (let slot = 0; slot < this.#size; slot++) void this.#keepChild(listener);
  }

  async run(attempt: Attempt): Promise<unknown> {
    const { signal } = attempt;
    attempt.waitingSince = performance.now();
    for (;;) {
      signal.throwIfAborted();
      const child = [...this.#children].find(({ usable, busy }) => usable && !busy);
      if (!child) {
        await once(this.#events, 'idle', { signal });
        continue;
      }
      const completion = await child.run(attempt).finally(() => this.#events.emit('idle'));
      if (!completion) continue;
      const value =
        'result_dropped' in completion ? undefined : decodeResult(completion, attempt.lease.endpoint.encoder);
      attempt.encoded = { value, completion };
      return value;
    }
  }

  async close(): Promise<void> {
    this.#closed = true;
    for (const child of this.#children) child.stop();
    // A thread that is inside a native call, such as execSync, ends only when that returns.
    const ended = Promise.all([...this.#children].map((child) => child.ended));
    await Promise.race([ended, sleep(1.5 * GRACE_MS, undefined, { ref: false })]);
  }

  async #keepChild(listener: Listener): Promise<void> {
    const { module, logger } = this.#settings;
    while (!this.#closed) {
      const failure = await this.#liveOnce(listener).catch((error) => error);
      if (!failure || this.#closed) continue;
      const message = `The handlers in ${module} cannot run. ${causeOf(failure)}`;
      if (this.types.length === 0) return listener.failed(new Error(message));
      logger.warn(message);
      await sleep(RESTART_MS, undefined, { ref: false });
    }
  }

  /** Returns the reason if the child ended although it was neither dismissed nor running a job. */
  async #liveOnce(listener: Listener): Promise<Error | undefined> {
    const child = new Child(this.#settings, (types) => {
      // A module that was replaced since the start must not change what the worker leases.
      if (this.types.length === 0) this.types = types;
      this.#events.emit('idle');
      listener.changed();
    });
    this.#children.add(child);
    const ended = child.ended.finally(() => this.#children.delete(child));
    const replaceable = child.stuck.then(() => (this.#children.size < this.#size + STUCK_MAX ? undefined : ended));
    const reason = await Promise.race([ended, replaceable]);
    return child.dismissed || (child.used && child.busy) ? undefined : reason;
  }
}
