import { setImmediate as nextTurn } from 'node:timers/promises';
import { GqError } from '../errors.js';
import type { EncodedJob } from '../new-job.js';
import type { Request, Sender } from '../transport.js';
import type * as wire from '../wire.js';
import { type LeaseRequest, type SettlementRequest, type StepRequest, Store } from './store.js';
import type { StoredJob } from './stored-job.js';

type StoredSchedule = wire.Schedule & { job: EncodedJob };

/** A long poll ends this early, because a stopping worker waits for it. */
const WAIT_MS = 20;
/** After this long without a new attempt, the running handlers may be the ones that wait for a delayed job. */
const STALL_MS = 500;
const NEVER_MS = Date.UTC(9999, 11);

/** Answers the REST API's requests from a store, so that everything above the transport is the real code. */
export class MemoryBroker implements Sender {
  readonly store = new Store();
  /** Returns the names of the workers that have not stopped. */
  workers: () => string[] = () => [];
  readonly #schedules = new Map<string, StoredSchedule>();
  /** The last lease request of each worker. */
  readonly #interests = new Map<string, LeaseRequest>();
  readonly #waiters = new Set<() => void>();
  #closed = false;
  /** When a job last started or the clock last advanced, in real time. */
  #movedAt = 0;

  async send<Response>(request: Request): Promise<Response> {
    request.signal?.throwIfAborted();
    if (this.#closed) throw new GqError('CLOSED', 'The queue is closed.');
    return (await this.#route(request)) as Response;
  }

  deadline(): number {
    return Infinity;
  }

  async close(): Promise<void> {
    this.#closed = true;
  }

  /** Whether no job can start or end unless time passes. */
  get idle(): boolean {
    const waits = (worker: string) => {
      const interest = this.#interests.get(worker);
      return interest !== undefined && this.store.available(interest).length === 0;
    };
    return !this.store.busy && this.workers().every(waits);
  }

  /** Resolves after the next change, or a moment without one. */
  changed(): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        clearTimeout(timer);
        this.#waiters.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, WAIT_MS);
      this.#waiters.add(wake);
    });
  }

  advanceTo(time: number, timesOut = false): void {
    this.#movedAt = performance.now();
    this.store.advanceTo(time, timesOut);
    this.#notify();
  }

  #notify(): void {
    for (const wake of [...this.#waiters]) wake();
  }

  #route({ method, path, query = {}, body = '{}', format }: Request): unknown {
    const { store } = this;
    const [resource = '', name = '', action = ''] = path.split('/').slice(3).map(decodeURIComponent);
    const sent = JSON.parse(typeof body === 'function' ? body() : body);
    if (resource === 'leases') return this.#lease(sent);
    // The waiters resume after this call has made its change.
    if (method !== 'GET') this.#notify();
    switch (resource) {
      case '':
        Object.assign(store.settings, sent);
        return this.#describe();
      case 'enqueue':
        return { items: sent.items.map((job: EncodedJob) => store.enqueue(job)) };
      case 'settlements':
        return { items: sent.items.map((item: SettlementRequest) => store.settle(item, format)) };
      case 'steps':
        return { items: sent.items.map((item: StepRequest) => store.save(item)) };
      case 'jobs':
        if (!name) return this.#list(query);
        if (action === 'signal') return store.find(name, query.key).signal(sent.name, sent.value ?? 'true', store.now);
        return action ? this.#change(store.find(name, query.key), action) : this.#await(name, query);
      case 'batches':
        return action ? store.enqueue({ ...sent, id: `${name}@completion` }, name) : this.#batch(name);
      case 'named-schedules':
        return { items: [...this.#schedules.keys()].sort().map((each) => this.#schedules.get(each)) };
      case 'schedules':
        return this.#schedule(name, action || method, sent);
      default:
        throw new Error(`A TestQueue does not support ${method} ${path}.`);
    }
  }

  async #lease(request: LeaseRequest): Promise<wire.Page<wire.Lease>> {
    this.#interests.set(request.worker, request);
    if (this.store.available(request).length === 0) await this.changed();
    const items = this.store.lease(request);
    if (items.length > 0) this.#movedAt = performance.now();
    return { items };
  }

  /** A caller that waits for a job skips the delays before it. */
  async #await(id: string, { key, wait_ms }: NonNullable<Request['query']>): Promise<wire.Job> {
    const job = this.store.find(id, key);
    if (wait_ms && job.open) {
      await nextTurn();
      const stalled = this.store.busy && performance.now() - this.#movedAt >= STALL_MS;
      // A debounced job is pending while its predecessor is delayed.
      const delayed = job.state === 'scheduled' || (job.state === 'pending' && job.series !== undefined);
      const dueAt = delayed && (stalled || this.idle) ? this.store.nextDueAt : Infinity;
      if (dueAt < Infinity) this.advanceTo(dueAt);
      else if (job.open) await this.changed();
    }
    return job.status();
  }

  #change(job: StoredJob, action: string): void {
    const { now } = this.store;
    if (action === 'cancel' && job.open) job.end('cancelled', now);
    else if (action === 'retry' && job.state === 'dead') job.retry(now);
    else if (action !== 'run-now' || !job.runNow(now)) {
      throw new GqError('CONFLICT', `The job ${job.id} is ${job.state}.`, { status: 409 });
    }
  }

  #list({ order, ...filters }: NonNullable<Request['query']>): wire.Page<wire.Job> {
    const names = (['state', 'type', 'key', 'batch'] as const).filter((name) => filters[name] !== undefined);
    const items = this.store.jobs
      .map((job) => ({ ...job.status(), payload: undefined, payload_format: undefined, steps: undefined }))
      .filter((job) => names.every((name) => job[name] === filters[name]));
    return { items: order === 'newest' ? items.reverse() : items };
  }

  #describe(): wire.Queue {
    const count = (state: string) => this.store.jobs.filter((job) => job.state === state).length;
    const depth = {
      ready: count('pending'),
      leased: count('in_flight'),
      retrying: 0,
      delayed: count('scheduled'),
      acknowledged: count('completed'),
      dead: count('dead'),
      cancelled: count('cancelled'),
    };
    return { partitions: 1, settings: this.store.settings, depth, unavailable_partitions: [] };
  }

  #batch(name: string): wire.Batch {
    const { jobs } = this.store;
    const completion = jobs.find(({ id }) => id === `${name}@completion`)?.status();
    if (!completion && !jobs.some(({ request }) => request.batch === name)) {
      throw new GqError('UNKNOWN_RESOURCE', `The batch ${name} does not exist.`, { status: 404 });
    }
    return { ...this.store.batch(name), completion };
  }

  #schedule(name: string, action: string, sent: StoredSchedule): wire.Schedule {
    if (action === 'PUT') {
      const { paused } = this.#schedules.get(name) ?? {};
      this.#schedules.set(name, { ...sent, name, paused, job_type: sent.job.type, due_ms: NEVER_MS });
    }
    const schedule = this.#schedules.get(name);
    if (!schedule) throw new GqError('UNKNOWN_SCHEDULE', `The schedule ${name} does not exist.`, { status: 404 });
    if (action === 'DELETE') this.#schedules.delete(name);
    if (action === 'pause' || action === 'resume') schedule.paused = action === 'pause';
    if (action === 'fire') {
      const { jobs, now } = this.store;
      const skips = schedule.skip_if_open && jobs.some(({ id, open }) => open && id === schedule.last_job_id);
      if (skips) schedule.last_skipped_ms = now;
      else Object.assign(schedule, { last_fired_ms: now, last_job_id: this.store.enqueue(schedule.job).id });
    }
    return schedule;
  }
}
