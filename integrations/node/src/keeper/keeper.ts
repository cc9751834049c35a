import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { messageOf } from '../errors.js';
import type { Logger } from '../logger.js';
import { plainThread } from '../plain-thread.js';
import type { Route } from '../transport.js';
import type * as wire from '../wire.js';
import { SharedLeases, sharedNow } from './shared-leases.js';

export type KeeperMessage =
  | { keeper: number; route: Route | undefined; path: string }
  | { keeper: number; leases: string[]; leaseMs: number; receivedAt: number; buffer: SharedArrayBuffer };

/** Converts a value of `performance.now()` to the shared clock. */
export const CLOCK_OFFSET = sharedNow() - performance.now();

/** One thread serves all workers of the process. */
let thread: Worker | undefined;
let users = 0;
let keepers = 0;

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
    if (--users === 0) void thread?.terminate();
  }

  #post(message: KeeperMessage): void {
    thread?.postMessage(message);
  }
}

function start(logger: Logger): Worker | undefined {
  const warn = (error: unknown) =>
    logger.warn(
      'Leases cannot be renewed while a handler blocks the event loop. If the application is bundled, leave gq-jobs ' +
        `external. ${messageOf(error)}`,
    );
  try {
    const started = new Worker(join(__dirname, 'keeper-main.js'), plainThread()).on('error', warn);
    started.unref();
    return started;
  } catch (error) {
    warn(error);
    return undefined;
  }
}
