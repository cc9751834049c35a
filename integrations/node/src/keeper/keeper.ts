import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { messageOf } from '../errors.js';
import type { Logger } from '../logger.js';
import { plainThread } from '../plain-thread.js';
import type { HttpRequest, HttpResponse, Route } from '../transport.js';
import type * as wire from '../wire.js';
import { SharedLeases, sharedNow } from './shared-leases.js';

export type KeeperMessage =
  | { keeper: number; route: Route | undefined; path: string }
  | { keeper: number; leases: string[]; leaseMs: number; receivedAt: number; buffer: SharedArrayBuffer }
  | { keeper: number; poll: number; request: HttpRequest; buffer: SharedArrayBuffer }
  | { keeper: number; abort: number };

export type Relayed = HttpResponse & { receivedAt: number };

/** It has no response if the request has failed. */
export interface KeeperReply {
  poll: number;
  response?: Relayed;
}

/** Converts a value of `performance.now()` to the shared clock. */
export const CLOCK_OFFSET = sharedNow() - performance.now();

/** One thread serves all workers of the process. */
let thread: Worker | undefined;
let users = 0;
let keepers = 0;
let polls = 0;
/** What awaits each poll that the thread has not yet replied to. */
const pending = new Map<number, (response?: Relayed) => void>();

/** Shows a queue's leases to a thread, which renews them if a handler blocks the event loop. See keeper-main. */
export class Keeper {
  readonly #id = ++keepers;
  readonly #path: string;
  readonly #route: () => Route;
  #sent: Route | undefined;

  constructor(path: string, route: () => Route, logger: Logger) {
    this.#path = path;
    this.#route = route;
    if (users++ === 0) thread = start(logger);
  }

  /**
   * Sends a lease request from the thread, which releases the jobs if the event loop is too busy to take them. Returns
   * undefined if the request fails or the thread is missing. `receivedAt` is a value of `performance.now()`.
   */
  async relay(request: HttpRequest, signal: AbortSignal): Promise<Relayed | undefined> {
    if (!thread) return undefined;
    const poll = ++polls;
    const claim = new SharedLeases(1); // stands for all leases of the response
    const abort = () => this.#post({ keeper: this.#id, abort: poll });
    this.refresh();
    this.#post({ keeper: this.#id, poll, request, buffer: claim.buffer });
    signal.addEventListener('abort', abort);
    const response = await new Promise<Relayed | undefined>((resolve) => pending.set(poll, resolve));
    pending.delete(poll);
    signal.throwIfAborted();
    if (!response) return undefined;
    const text = claim.hold(0) ? response.text : '{"items":[]}';
    return { ...response, text, receivedAt: response.receivedAt - CLOCK_OFFSET };
  }

  /** @param requestedAt when the leases began at the earliest */
  watch(items: wire.Lease[], requestedAt: number): SharedLeases {
    const shared = new SharedLeases(items.length);
    shared.renewedAt.fill(requestedAt + CLOCK_OFFSET);
    this.refresh();
    this.#post({
      keeper: this.#id,
      leases: items.map(({ lease }) => lease),
      leaseMs: Math.min(...items.map(({ lease_ms }) => lease_ms)),
      receivedAt: sharedNow(),
      buffer: shared.buffer,
    });
    return shared;
  }

  /** Passes on a new token or broker, because the thread cannot ask for one while the event loop is blocked. */
  refresh(): void {
    const route = this.#route();
    if (this.#sent && route.token === this.#sent.token && route.urls[0] === this.#sent.urls[0]) return;
    this.#sent = route;
    this.#post({ keeper: this.#id, route, path: this.#path });
  }

  close(): void {
    this.#post({ keeper: this.#id, route: undefined, path: this.#path });
    if (--users > 0) return;
    void thread?.terminate();
    dropThread();
  }

  #post(message: KeeperMessage): void {
    thread?.postMessage(message);
  }
}

function dropThread(): void {
  thread = undefined;
  for (const resolve of pending.values()) resolve();
}

function start(logger: Logger): Worker | undefined {
  const warn = (error: unknown) =>
    logger.warn(
      'Leases cannot be renewed while a handler blocks the event loop. If the application is bundled, leave gq-jobs ' +
        `external. ${messageOf(error)}`,
    );
  try {
    const started: Worker = new Worker(join(__dirname, 'keeper-main.js'), plainThread())
      .on('message', ({ poll, response }: KeeperReply) => pending.get(poll)?.(response))
      .on('error', warn)
      .on('exit', () => thread === started && dropThread());
    started.unref();
    return started;
  } catch (error) {
    warn(error);
    return undefined;
  }
}
