import { setTimeout as sleep } from 'node:timers/promises';
import { ITEMS_MAX } from '../batcher.js';
import type { Endpoint } from '../endpoint.js';
import { GqError, hasCode, messageOf } from '../errors.js';
import type { Keeper } from '../keeper/keeper.js';
import type { Request } from '../transport.js';
import type * as wire from '../wire.js';
import { Lease } from './lease.js';

export interface Identity {
  worker: string;
  types: readonly string[];
  tags?: readonly string[];
}

/** Cancelling a poll could strand the leases in its response, so polls are short and a stopping worker awaits them. */
const WAIT_MS = 1_000;
const PAUSE_MS = 500;
const LOG_INTERVAL_MS = 30_000;

/** Leases jobs by long poll, and rides out failures. */
export class Poller {
  readonly keeper: Keeper | undefined;
  readonly #endpoint: Endpoint;
  readonly #identity: () => Identity;
  readonly #stopped = new AbortController();
  readonly #abandoned: AbortSignal;
  #succeeded = false;
  #loggedAt: number | undefined;
  #polls = 0;
  /** The number of jobs that the polls in flight may return. */
  requested = 0;

  constructor(endpoint: Endpoint, identity: () => Identity, abandoned: AbortSignal) {
    this.#abandoned = abandoned;
    this.#endpoint = endpoint;
    this.#identity = identity;
    this.keeper = endpoint.newKeeper();
  }

  /** A second poll overlaps the broker's work with the worker's, which pays only for large ones. */
  accepts(wanted: number): boolean {
    return this.#polls === 0 ? wanted > 0 : this.#polls === 1 && wanted >= ITEMS_MAX / 2;
  }

  /**
   * Passes the leases, or none after a failure, to the callback as soon as they no longer count as requested. Rejects
   * only if the worker is misconfigured, which is assumed only until its first success.
   */
  async poll(wanted: number, waits: boolean, receive: (leases: Lease[]) => void): Promise<void> {
    const max = Math.min(wanted, ITEMS_MAX);
    let leases: Lease[] = [];
    this.#polls++;
    this.requested += max;
    try {
      leases = await this.#lease(max, waits ? WAIT_MS : 0);
    } catch (error) {
      await this.#recover(error);
    } finally {
      this.#polls--;
      this.requested -= max;
    }
    receive(leases);
  }

  /** Ends the pause after a failure. */
  stop(): void {
    this.#stopped.abort();
  }

  async #lease(max: number, waitMs: number): Promise<Lease[]> {
    let arrivedAt: number | undefined;
    const request: Request = {
      method: 'POST',
      path: `${this.#endpoint.path}/leases`,
      body: JSON.stringify({ ...this.#identity(), max, wait_ms: waitMs }),
      waitMs,
      deadline: Infinity,
      signal: this.#abandoned,
      relay: async (sent, signal) => {
        const response = await this.keeper?.relay(sent, signal);
        arrivedAt = response?.receivedAt;
        return response;
      },
    };
    const requestedAt = performance.now();
    // A running worker must not bring back a queue that an operator has deleted.
    const page: wire.Page<wire.Lease> = await (this.#succeeded
      ? this.#endpoint.send(request)
      : this.#endpoint.sendOrCreate(request));
    this.#succeeded = true;
    if (this.#loggedAt !== undefined) this.#endpoint.logger.info(`Leasing from ${this.#endpoint.name} has resumed.`);
    this.#loggedAt = undefined;
    const now = performance.now();
    const shared = page.items.length > 0 ? this.keeper?.watch(page.items, requestedAt) : undefined;
    return page.items.map((item, index) =>
      new Lease(this.#endpoint, item, requestedAt, arrivedAt ?? now, now).share(shared, index),
    );
  }

  async #recover(error: unknown): Promise<void> {
    if (this.#abandoned.aborted) return;
    const outage = (error instanceof GqError && error.retriable) || hasCode(error, 'UNKNOWN_QUEUE');
    if (!outage && !this.#succeeded) throw error;
    const now = performance.now();
    if (this.#loggedAt === undefined || now - this.#loggedAt >= LOG_INTERVAL_MS) {
      this.#loggedAt = now;
      this.#endpoint.logger.warn(`Leasing from ${this.#endpoint.name} failed and will be retried. ${messageOf(error)}`);
    }
    const pauseMs = Math.max(PAUSE_MS * (0.5 + Math.random()), error instanceof GqError ? error.retryAfterMs : 0);
    await sleep(pauseMs, undefined, { signal: this.#stopped.signal }).catch(() => undefined);
  }
}
