import { AsyncResource } from 'node:async_hooks';
import type { Completion } from '../codec.js';
import type { Logger } from '../logger.js';
import { type Attempt, GRACE_MS } from '../worker/attempt.js';
import { pack, unpack } from './packed-error.js';
import type { Call, FromChild } from './protocol.js';
import { type Spawned, spawnProcess, spawnThread } from './spawn.js';

export interface ChildSettings {
  /** A URL. */
  module: string;
  isolation: 'process' | 'thread';
  /** Whether a queue has an encoder, which the module must then export too. */
  encodes: boolean;
  logger: Logger;
}

interface Run {
  attempt: Attempt;
  /** The async context inside the worker's middleware, in which instrumentation finds the attempt's trace. */
  context: AsyncResource;
  resolve(completion: Completion | undefined): void;
  reject(error: unknown): void;
}

/** The worker's side of a process or thread that runs one job at a time. */
export class Child {
  /** Resolves once it has ended, with the reason. */
  readonly ended: Promise<Error>;
  /** Resolves if it outlives its kill, as a thread does until a native call such as `execSync` returns. */
  readonly stuck: Promise<void>;
  /** Whether it has loaded its handlers, and has neither ended nor been told to. */
  usable = false;
  /** Whether it has started a job. */
  used = false;
  readonly #settings: ChildSettings;
  readonly #onReady: (types: readonly string[]) => void;
  readonly #spawned: Spawned;
  #run: Run | undefined;
  #crash: Error | undefined;
  #killer: NodeJS.Timeout | undefined;
  #onStuck = () => {};

  constructor(settings: ChildSettings, onReady: (types: readonly string[]) => void) {
    this.#settings = settings;
    this.#onReady = onReady;
    let resolve = (_: Error) => {};
    this.ended = new Promise((settle) => {
      resolve = settle;
    });
    this.stuck = new Promise((settle) => {
      this.#onStuck = settle;
    });
    this.#spawned = (settings.isolation === 'thread' ? spawnThread : spawnProcess)(settings.module, {
      message: (message) => this.#receive(message),
      ended: (description) => resolve(this.#end(description)),
    });
  }

  get busy(): boolean {
    return this.#run !== undefined;
  }

  /** Whether it was told to end. */
  get dismissed(): boolean {
    return this.#killer !== undefined;
  }

  /** Resolves with undefined if the child died before it started the job. After an abort, it settles once the child has ended. */
  run(attempt: Attempt): Promise<Completion | undefined> {
    const { lease, signal } = attempt;
    const abort = () => {
      if (attempt.waitingSince === undefined) this.#spawned.send({ gq: 'abort', reason: pack(signal.reason) });
      else this.#spawned.kill(); // the job is being released, so it must not start after all
      this.#dismiss();
    };
    signal.addEventListener('abort', abort);
    this.#spawned.send({
      gq: 'run',
      queue: lease.endpoint.name,
      encodes: lease.endpoint.encoder !== undefined,
      item: lease.item,
    });
    return new Promise<Completion | undefined>((resolve, reject) => {
      this.#run = { attempt, context: new AsyncResource('gq.job'), resolve, reject };
    }).finally(() => signal.removeEventListener('abort', abort));
  }

  /** Lets it exit, so that it flushes its output, and kills it if it does not. */
  stop(): void {
    this.#spawned.send({ gq: 'exit' });
    this.#dismiss();
  }

  #dismiss(): void {
    this.usable = false;
    this.#killer ??= setTimeout(() => {
      this.#spawned.kill();
      this.#killer = setTimeout(this.#onStuck, GRACE_MS / 2).unref();
    }, GRACE_MS);
  }

  #receive(message: FromChild): void {
    const run = this.#run;
    switch (message?.gq) {
      case 'ready':
        if (this.#settings.encodes && !message.encodes) {
          this.#crash = new TypeError('The queue has an encoder, so the module must export it as encoder.');
          this.#spawned.send({ gq: 'exit' });
          return;
        }
        this.usable = !this.dismissed;
        this.#onReady(message.types);
        break;
      case 'log':
        this.#settings.logger.warn(message.message);
        break;
      case 'started':
        this.used = true;
        if (run) run.attempt.waitingSince = undefined;
        break;
      case 'progress':
        run?.attempt.report(message.progress);
        break;
      case 'call':
        if (run) void this.#serve(run, message.id, message.call);
        break;
      case 'crashing':
        this.#crash = unpack(message.error);
        break;
      case 'returned':
      case 'threw':
        // A handler that obeys its signal may still have left work behind.
        if (this.dismissed) {
          this.stop();
          return;
        }
        this.#run = undefined;
        if (message.gq === 'returned') run?.resolve(message.completion);
        else run?.reject(message.halted ? run.attempt.workflow.halt(unpack(message.error)) : unpack(message.error));
    }
  }

  async #serve({ attempt, context }: Run, id: number, call: Call): Promise<void> {
    try {
      const value = await context.runInAsyncScope(perform, undefined, attempt, call);
      this.#spawned.send({ gq: 'reply', id, value });
    } catch (error) {
      this.#spawned.send({ gq: 'reply', id, error: pack(error) });
    }
  }

  #end(description: string): Error {
    this.usable = false;
    clearTimeout(this.#killer);
    const error = new Error(`The ${this.#settings.isolation} of the handlers ${description}.`, { cause: this.#crash });
    error.stack = String(error); // the frames would be this package's, not the handler's
    const run = this.#run;
    if (run?.attempt.signal.aborted) run.reject(run.attempt.signal.reason);
    else if (run?.attempt.waitingSince !== undefined) run.resolve(undefined);
    else run?.reject(error);
    return error;
  }
}

async function perform(attempt: Attempt, call: Call): Promise<unknown> {
  if ('step' in call) return { step: await attempt.save(call.step), attempt: attempt.job.attempt };
  return 'children' in call ? attempt.enqueue(call.children) : attempt.endpoint.send(call.request);
}
