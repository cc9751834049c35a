import type { Endpoint } from '../endpoint.js';
import { CLOCK_OFFSET } from '../keeper/keeper.js';
import type { SharedLeases } from '../keeper/shared-leases.js';
import type * as wire from '../wire.js';
import { jobIdOf } from './running-job.js';

/** A leased job, from its receipt until its settlement. Times are values of `performance.now()`. */
export class Lease {
  readonly endpoint: Endpoint;
  readonly item: wire.Lease;
  readonly receivedAt: number;
  /** When the request that granted or last extended the lease was sent. The lease lasts at least from then. */
  renewedAt: number;
  /** When the broker last confirmed that the job is not cancelled. */
  confirmedAt: number;
  renewing = false;
  lost = false;
  progress: string | undefined;
  progressSent: string | undefined;
  #shared: SharedLeases | undefined;
  #index = 0;

  constructor(endpoint: Endpoint, item: wire.Lease, requestedAt: number, arrivedAt: number, now: number) {
    this.endpoint = endpoint;
    this.item = item;
    this.receivedAt = now;
    this.renewedAt = requestedAt;
    this.confirmedAt = arrivedAt;
  }

  get jobId(): string {
    return jobIdOf(this.item);
  }

  /** The same for all attempts of a job. */
  get identity(): string {
    return JSON.stringify([this.endpoint.name, this.jobId, this.item.record.key?.data]);
  }

  get size(): number {
    const { key, value, headers } = this.item.record;
    let size = (key?.data.length ?? 0) + (value?.data.length ?? 0);
    for (const header of headers) size += header.value?.data.length ?? 0;
    if (this.item.steps) for (const step of this.item.steps) size += step.value?.length ?? 0;
    return size;
  }

  /** Names the place in which the keeper follows this lease. */
  share(shared: SharedLeases | undefined, index: number): this {
    this.#shared = shared;
    this.#index = index;
    return this;
  }

  /** Keeps the keeper from releasing the job. Returns false if it already has. */
  hold(): boolean {
    return this.#shared?.hold(this.#index) ?? true;
  }

  renewed(requestedAt: number): void {
    this.renewedAt = requestedAt;
    this.confirmedAt = performance.now();
    if (this.#shared) this.#shared.renewedAt[this.#index] = requestedAt + CLOCK_OFFSET;
  }

  /** Tells the keeper when to stop renewing for a running attempt. */
  timesOutAt(time: number): void {
    if (this.#shared) this.#shared.timeoutAt[this.#index] = time + CLOCK_OFFSET;
  }

  /** Tells the keeper that only the settlement is outstanding, which no timeout limits. */
  finished(): void {
    if (this.#shared) this.#shared.timeoutAt[this.#index] = 0;
  }

  end(): void {
    this.#shared?.end(this.#index);
  }

  /** The share of the lease's duration that may have passed. */
  used(now: number): number {
    return (now - this.renewedAt) / this.item.lease_ms;
  }
}
