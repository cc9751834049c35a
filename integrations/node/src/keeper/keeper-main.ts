// The thread that looks after leases which their worker has neglected, as it does while a handler blocks its event loop.
// It sends the worker's polls, so that it knows every lease, and nothing else while the worker renews and releases in time.

import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort } from 'node:worker_threads';
import type { HttpRequest, Route, Transport } from '../transport.js';
import type * as wire from '../wire.js';
import { exchange } from './http.js';
import type { KeeperMessage, KeeperReply, Relayed } from './keeper.js';
import { SharedLeases, sharedNow } from './shared-leases.js';

interface Watched {
  leases: string[];
  leaseMs: number;
  receivedAt: number;
  shared: SharedLeases;
  /** When this thread last renewed each lease. */
  renewedAt: number[];
}

/** The response to a poll, until the worker or this thread claims its leases. */
interface Arrival {
  response: Relayed;
  claim: SharedLeases;
  leases?: wire.Lease[];
}

const TICK_MS = 100;
const PAUSE_MS = 200;
/** Longer than a worker lets a job wait for a slot. */
const HOLD_MS = 2_000;
/** Longer than HOLD_MS, so that a worker whose handlers yield only now and then still receives jobs. */
const UNCLAIMED_MS_MAX = 10_000;
/** An endless loop must not hold jobs for ever. */
const NEGLECT_MS_MAX = 600_000;
const ITEMS_MAX = 1_000;

/** The leases of one queue's worker. */
class Ward {
  watched: Watched[] = [];
  #target: { route: Route; path: string } | undefined;
  #transport: Transport | undefined;
  #releases: object[] = [];
  #arrivals: Arrival[] = [];
  #sending = false;

  async poll(request: HttpRequest, claim: SharedLeases, signal: AbortSignal): Promise<Relayed> {
    const response = { ...(await exchange(request, this.#target?.route.tls ?? {}, signal)), receivedAt: sharedNow() };
    if (response.statusCode === 200) this.#arrivals.push({ response, claim });
    return response;
  }

  direct(route: Route, path: string): void {
    this.close();
    this.#target = { route, path };
  }

  close(): void {
    void this.#transport?.close();
    this.#transport = undefined;
  }

  async review(): Promise<void> {
    this.watched = this.watched.filter(({ leases, shared }) => leases.some((_, index) => !shared.ended(index)));
    const now = sharedNow();
    this.#arrivals = this.#arrivals.filter((arrival) => this.#awaitsWorker(arrival, now));
    if (this.#sending) return;
    const due = this.watched.flatMap((watched) => this.#due(watched, now)).slice(0, ITEMS_MAX);
    const releases = this.#releases.slice(0, ITEMS_MAX - due.length);
    if (due.length + releases.length === 0) return;
    const renewals = due.map(([{ leases, leaseMs }, index]) => ({
      lease: leases[index],
      extend: { lease_ms: leaseMs },
    }));
    this.#sending = true;
    try {
      const { items } = await this.#send([...renewals, ...releases], due[0]?.[0].leaseMs ?? Infinity);
      const done = (position: number) => !items[position]?.error?.retriable;
      due.forEach(([{ renewedAt }, index], position) => {
        if (done(position)) renewedAt[index] = now;
      });
      this.#releases = this.#releases.filter((_, index) => index >= releases.length || !done(due.length + index));
    } catch {
      await sleep(PAUSE_MS); // the worker reports the failure, or the loss of the lease
    }
    this.#sending = false;
  }

  /** Takes the leases for their release once the worker has left them unclaimed for too long. */
  #awaitsWorker(arrival: Arrival, now: number): boolean {
    const { response, claim } = arrival;
    if (!claim.waits(0)) return false;
    arrival.leases ??= leasesOf(response);
    const limitMs = Math.min(UNCLAIMED_MS_MAX, ...arrival.leases.map(({ lease_ms }) => lease_ms / 3));
    if (now - response.receivedAt < limitMs) return true;
    if (claim.takeWaiting(0)) for (const { lease } of arrival.leases) this.#releases.push({ lease, release: {} });
    return false;
  }

  /** Returns the leases to renew, and takes those that have waited too long for their release. */
  #due(watched: Watched, now: number): [Watched, number][] {
    const { leases, leaseMs, receivedAt, shared, renewedAt } = watched;
    const due: [Watched, number][] = [];
    leases.forEach((lease, index) => {
      if (now - receivedAt >= HOLD_MS && shared.takeWaiting(index)) this.#releases.push({ lease, release: {} });
      const byWorker = Number(shared.renewedAt[index]);
      if (shared.ended(index) || now >= (shared.timeoutAt[index] || byWorker + NEGLECT_MS_MAX)) return;
      // The worker renews after a third of the lease.
      if (now - Math.max(byWorker, renewedAt[index] ?? 0) >= leaseMs / 2) due.push([watched, index]);
    });
    return due;
  }

  async #send(items: object[], leaseMs: number): Promise<wire.Page<wire.SettlementOutcome>> {
    if (!this.#target) throw new Error('The route precedes the first lease.');
    const { route, path } = this.#target;
    // Most of these threads never settle a lease, and undici would double their memory.
    const { Transport, renewalTimeoutMs }: typeof import('../transport.js') = require('../transport.js');
    this.#transport ??= Transport.along(route);
    const body = JSON.stringify({ items });
    return this.#transport.send({
      method: 'POST',
      path: `${path}/settlements`,
      body,
      timeoutMs: renewalTimeoutMs(leaseMs),
    });
  }
}

/** The response may be a proxy's, which the worker reports. */
function leasesOf({ text }: Relayed): wire.Lease[] {
  try {
    return [...JSON.parse(text).items];
  } catch {
    return [];
  }
}

const wards = new Map<number, Ward>();
const polls = new Map<number, AbortController>();

async function relay(ward: Ward, { poll, request, buffer }: Extract<KeeperMessage, { poll: number }>): Promise<void> {
  const controller = new AbortController();
  polls.set(poll, controller);
  const response = await ward.poll(request, new SharedLeases(1, buffer), controller.signal).catch(() => undefined);
  polls.delete(poll);
  parentPort?.postMessage({ poll, response } satisfies KeeperReply);
}

parentPort?.on('message', (message: KeeperMessage) => {
  if ('abort' in message) return polls.get(message.abort)?.abort();
  const ward = wards.get(message.keeper) ?? new Ward();
  wards.set(message.keeper, ward);
  if ('poll' in message) {
    void relay(ward, message);
  } else if ('leases' in message) {
    ward.watched.push({ ...message, shared: new SharedLeases(message.leases.length, message.buffer), renewedAt: [] });
  } else if (message.route) {
    ward.direct(message.route, message.path);
  } else {
    ward.close();
    wards.delete(message.keeper);
  }
});

setInterval(() => {
  for (const ward of wards.values()) void ward.review();
}, TICK_MS);
