import { setMaxListeners } from 'node:events';
import type { Endpoint } from '../endpoint.js';
import type { Lease } from './lease.js';
import { type Identity, Poller } from './poller.js';
import { Settler } from './settler.js';
import { StepSaver } from './step-saver.js';

export type Endpoints = readonly [Endpoint, ...Endpoint[]];

export interface SourcesListener {
  /** Called after each poll, also an empty or failed one. */
  received(leases: Lease[]): void;
  failed(error: unknown): void;
}

/**
 * A worker's queues. Of several, those that have jobs take turns at the free slots, and each of the others has a long
 * poll for one job, so that the worker neither leases for the same slot several times nor waits on an empty queue.
 */
export class Sources {
  /** In the order of their next turns. */
  readonly #pollers: Poller[];
  /** The pollers whose last poll returned jobs. */
  readonly #busy = new Set<Poller>();
  readonly #settlers: Map<Endpoint, Settler>;
  readonly #savers: Map<Endpoint, StepSaver>;
  readonly #abandoned = new AbortController();
  readonly #listener: SourcesListener;

  constructor(endpoints: Endpoints, identity: () => Identity, listener: SourcesListener) {
    const { signal } = this.#abandoned;
    setMaxListeners(0, signal);
    this.#pollers = endpoints.map((endpoint) => new Poller(endpoint, identity, signal));
    this.#settlers = new Map(endpoints.map((endpoint) => [endpoint, new Settler(endpoint, signal)]));
    this.#savers = new Map(endpoints.map((endpoint) => [endpoint, new StepSaver(endpoint, signal)]));
    this.#listener = listener;
  }

  /** Whether so many outcomes are unconfirmed that no further job should start. */
  get congested(): boolean {
    for (const settler of this.#settlers.values()) if (settler.congested) return true;
    return false;
  }

  /** Whether no poll and no settlement is in flight. */
  get quiet(): boolean {
    const settled = [...this.#settlers.values()].every(({ unsettled }) => unsettled === 0);
    return settled && this.#pollers.every(({ requested }) => requested === 0);
  }

  /** Whether the last poll of every queue was empty. */
  get dry(): boolean {
    return this.#busy.size === 0;
  }

  settlerOf({ endpoint }: Lease): Settler {
    return this.#settlers.get(endpoint) as Settler;
  }

  saverOf({ endpoint }: Lease): StepSaver {
    return this.#savers.get(endpoint) as StepSaver;
  }

  /**
   * @param capacity the number of jobs that the worker can take, including those that it has already requested
   * @param least the number of jobs that is worth a request
   */
  request(capacity: number, least: number): void {
    const only = this.#pollers.length === 1 ? this.#pollers[0] : undefined;
    let wanted = capacity;
    for (const poller of only ? this.#pollers : this.#busy) wanted -= poller.requested;
    if (wanted <= 0 || wanted < least) return;
    if (only) {
      if (only.accepts(wanted)) this.#poll(only, wanted, true);
      return;
    }
    for (const poller of this.#pollers)
      if (!this.#busy.has(poller) && poller.requested === 0) this.#poll(poller, 1, true);
    const next = this.#pollers.find((poller) => this.#busy.has(poller) && poller.requested === 0);
    if (!next) return;
    this.#pollers.push(...this.#pollers.splice(this.#pollers.indexOf(next), 1));
    this.#poll(next, wanted, false);
  }

  refreshKeepers(): void {
    for (const { keeper } of this.#pollers) keeper?.refresh();
  }

  /** Ends the pauses after failed polls. */
  stop(): void {
    for (const poller of this.#pollers) poller.stop();
  }

  /** Ends all requests. The leases that they concern expire. */
  abandon(): void {
    this.#abandoned.abort(new Error('No broker has responded within drainTimeoutMs.'));
  }

  close(): void {
    this.abandon();
    for (const { keeper } of this.#pollers) keeper?.close();
  }

  #poll(poller: Poller, wanted: number, waits: boolean): void {
    const receive = (leases: Lease[]) => {
      if (leases.length > 0) this.#busy.add(poller);
      else this.#busy.delete(poller);
      this.#listener.received(leases);
    };
    poller.poll(wanted, waits, receive).catch(this.#listener.failed);
  }
}
