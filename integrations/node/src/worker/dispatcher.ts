import { Backlog } from './backlog.js';
import type { Executor } from './executor.js';
import type { Hooks } from './hooks.js';
import type { Lease } from './lease.js';
import { Pace } from './pace.js';
import { Runner } from './runner.js';
import type { Settlement } from './settler.js';
import { type Endpoints, Sources } from './sources.js';

export interface DispatcherSettings {
  name: string;
  concurrency: number;
  prefetch: number | undefined;
  timeoutMs: number;
  tags: readonly string[] | undefined;
}

const TICK_MS = 100;
/** How long jobs may start one after another before timers and sockets get their turn. */
const TURN_MS = 10;
/** How long a job may wait for a slot before it is released to other workers. */
const HOLD_MS = 1_000;
/** The time after the drain timeout in which handlers are stopped, and their jobs returned to the queue. */
const WIND_UP_MS = 3_000;
const PROGRESS_MS = 500;

/**
 * Decides when to lease, start, renew and release jobs.
 *
 *     leased --> backlog, or suspect --> confirmed, if it has waited --> running --> settled
 *                                    '-> released, after a second
 *
 * A suspect may have crashed an earlier worker, and the broker counts the expiry of its lease as an attempt. The worker
 * therefore holds one at a time, until its settlement is confirmed, and runs nothing beside an exclusive one.
 */
export class Dispatcher {
  /** Settles once the worker has stopped and holds no lease. */
  readonly done: Promise<void>;
  readonly #concurrency: number;
  readonly #executor: Executor;
  readonly #backlog = new Backlog();
  readonly #pace: Pace;
  readonly #runner: Runner;
  readonly #sources: Sources;
  #ticker: NodeJS.Timeout | undefined;
  #tickMs = Infinity;
  #tickedAt = 0;
  #suspect: { lease: Lease; started: boolean } | undefined;
  #turnEndsAt: number | undefined;
  #drainEndsAt: number | undefined;
  #windUpEndsAt: number | undefined;
  #failure: unknown;
  #finish = () => {};

  constructor(endpoints: Endpoints, executor: Executor, hooks: Hooks, settings: DispatcherSettings) {
    this.#concurrency = settings.concurrency;
    this.#executor = executor;
    this.#pace = new Pace(settings.concurrency, settings.prefetch);
    const identity = () => ({ worker: settings.name, types: executor.types, tags: settings.tags });
    this.#sources = new Sources(endpoints, identity, {
      received: (leases) => this.#receive(leases),
      failed: (error) => this.#fail(error),
    });
    this.#runner = new Runner(executor, hooks, settings.timeoutMs, endpoints[0].logger, {
      ended: (lease, settlement) => this.#settle(lease, settlement),
      freed: (durationMs) => {
        this.#pace.finished(durationMs);
        this.#advance();
      },
    });
    this.done = new Promise((resolve, reject) => {
      this.#finish = () => (this.#failure === undefined ? resolve() : reject(this.#failure));
    });
    executor.open({ changed: () => this.#advance(), failed: (error) => this.#fail(error) });
    this.#tickAtLeastEvery(TICK_MS);
    this.#advance();
  }

  /** A later call can only shorten the drain. */
  stop(drainTimeoutMs: number): void {
    this.#drainEndsAt = Math.min(this.#drainEndsAt ?? Infinity, performance.now() + drainTimeoutMs);
    this.#sources.stop();
    this.#releaseBacklog(Infinity);
    if (this.#suspect && !this.#suspect.started) this.#releaseSuspect(this.#suspect);
  }

  #tickAtLeastEvery(ms: number): void {
    if (ms >= this.#tickMs) return;
    clearInterval(this.#ticker);
    this.#tickMs = ms;
    this.#ticker = setInterval(() => this.#tick(), ms);
  }

  #tick(): void {
    const now = performance.now();
    const late = now - this.#tickedAt > 1.5 * TICK_MS;
    this.#tickedAt = now;
    this.#sources.refreshKeepers();
    this.#runner.review(now);
    for (const attempt of this.#runner.running) {
      const { lease } = attempt;
      const reports = lease.progress !== lease.progressSent && now - lease.renewedAt >= PROGRESS_MS;
      if (this.#runner.unsettled(attempt) && (reports || lease.used(now) >= 1 / 3)) this.#renew(lease);
    }
    // A job that has a slot waits only for its confirmation, which takes long if handlers seldom yield.
    const confirming = late && this.#backlog.peek()?.renewing && this.#freeSlots() > 0;
    if (!confirming && this.#releaseBacklog(now - HOLD_MS)) this.#pace.reset();
    const suspect = this.#suspect;
    if (suspect && !suspect.started) {
      const overheld = !this.#exclusive() && now - suspect.lease.receivedAt >= HOLD_MS;
      if (overheld || suspect.lease.lost) this.#releaseSuspect(suspect);
      else if (suspect.lease.used(now) >= 1 / 3) this.#renew(suspect.lease);
    }
    if (this.#drainEndsAt === undefined) this.#advance();
    else this.#drain(now, this.#drainEndsAt);
  }

  #drain(now: number, endsAt: number): void {
    if (now >= endsAt) {
      this.#runner.releaseAll();
      this.#windUpEndsAt ??= now + WIND_UP_MS; // later than the timeout if a handler has blocked the event loop
    }
    if (now >= (this.#windUpEndsAt ?? Infinity)) this.#sources.abandon();
    if (this.#runner.drained(now) && this.#sources.quiet) {
      clearInterval(this.#ticker);
      this.#sources.close();
      void this.#executor.close().then(this.#finish);
    }
  }

  #advance(): void {
    if (this.#drainEndsAt !== undefined || this.#sources.congested) return;
    while (this.#freeSlots() > 0 && this.#startNext());
    this.#replenish();
  }

  #freeSlots(): number {
    return Math.min(this.#concurrency, this.#executor.capacity) - this.#runner.running.size;
  }

  #exclusive(): boolean {
    return this.#suspect?.lease.item.isolation === 'exclusive';
  }

  /** Returns whether it has started or discarded a job. */
  #startNext(): boolean {
    const suspect = this.#suspect?.started === false ? this.#suspect : undefined;
    if (this.#exclusive() && (!suspect || this.#runner.running.size > 0)) return false;
    const lease = suspect?.lease ?? this.#backlog.peek();
    if (!lease) return false;
    const now = performance.now();
    if (!this.#withinTurn(now)) return false;
    const held = !lease.lost && lease.hold();
    if (held && !this.#confirmed(lease, now)) {
      const next = suspect ? [lease] : this.#backlog.first(Math.max(this.#freeSlots(), this.#pace.prefetch));
      if (!lease.renewing) for (const waiting of next) this.#renew(waiting);
      return false;
    }
    if (suspect) suspect.started = true;
    else this.#backlog.shift();
    if (held) void this.#runner.run(lease, this.#sources.saverOf(lease), now);
    else this.#settle(lease, undefined);
    return true;
  }

  /** Whether the job can be assumed not to be cancelled, and enough of its lease remains for a renewal. */
  #confirmed(lease: Lease, now: number): boolean {
    return now - lease.confirmedAt <= this.#pace.trustMs && lease.used(now) < 2 / 3;
  }

  /** Handlers that never wait would otherwise run the whole backlog in microtasks, and starve renewals and signals. */
  #withinTurn(now: number): boolean {
    if (this.#turnEndsAt === undefined) {
      this.#turnEndsAt = now + TURN_MS;
      setImmediate(() => {
        this.#turnEndsAt = undefined;
        this.#advance();
      });
    }
    return now < this.#turnEndsAt;
  }

  #replenish(): void {
    if (this.#drainEndsAt !== undefined || this.#backlog.full || this.#exclusive()) return;
    // Suspects tend to come in a row, and the next one could only be released.
    if (this.#suspect && performance.now() - this.#suspect.lease.receivedAt < HOLD_MS) return;
    const { prefetch } = this.#pace;
    this.#sources.request(this.#freeSlots() + prefetch - this.#backlog.length, prefetch / 2);
  }

  #fail(error: unknown): void {
    this.#failure = error;
    this.stop(0);
  }

  #receive(leases: Lease[]): void {
    if (this.#sources.dry) this.#pace.reset();
    for (const lease of leases) {
      this.#tickAtLeastEvery(lease.item.lease_ms / 10);
      if (this.#drainEndsAt !== undefined) this.#settle(lease, { release: {} });
      else if (this.#runner.stillRuns(lease)) this.#settle(lease, { release: { delay_ms: HOLD_MS } });
      else if (lease.item.isolation === 'none') this.#backlog.add(lease);
      else if (this.#suspect) this.#settle(lease, { release: { delay_ms: HOLD_MS } });
      else if (lease.hold()) this.#suspect = { lease, started: false };
    }
    // A crash would make suspects of the prefetched jobs.
    if (this.#exclusive()) this.#releaseBacklog(Infinity);
    this.#advance();
  }

  #renew(lease: Lease): void {
    if (!lease.renewing && !lease.lost)
      void this.#sources
        .settlerOf(lease)
        .renew(lease)
        .then(() => this.#advance());
  }

  /** Returns whether it has released a job. */
  #releaseBacklog(receivedBefore: number): boolean {
    const { length } = this.#backlog;
    for (let lease = this.#backlog.peek(); lease && lease.receivedAt < receivedBefore; lease = this.#backlog.peek()) {
      this.#backlog.shift();
      this.#settle(lease, { release: {} });
    }
    return this.#backlog.length < length;
  }

  #releaseSuspect({ lease }: { lease: Lease }): void {
    this.#suspect = undefined;
    this.#settle(lease, { release: {} });
  }

  #settle(lease: Lease, settlement: Settlement | undefined): void {
    lease.finished();
    const settled = settlement && lease.hold() && this.#sources.settlerOf(lease).settle(lease, settlement);
    void Promise.resolve(settled).then(() => {
      lease.end();
      if (this.#suspect?.lease === lease) this.#suspect = undefined;
      this.#advance();
    });
  }
}
