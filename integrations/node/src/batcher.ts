import { GqError, isOutage } from './errors.js';
import { expired } from './transport.js';
import type * as wire from './wire.js';

export const ITEMS_MAX = 1_000;
/** Half of the smallest limit that a broker has for a request's body. */
const BYTES_MAX = 2 << 20;
/** Deadlines this close count as the same, so that concurrent calls all get their request's own error. */
const SLACK_MS = 50;

interface Entry<Result> {
  json: string;
  bytes: number;
  addedAt: number;
  ended: boolean;
  resolve(result: Result): void;
  reject(error: unknown): void;
}

type Send<Result> = (body: () => string, deadline: number) => Promise<wire.Page<Result>>;

/**
 * Combines items into bulk requests. An item waits only for the end of the event loop's turn, or for a request in
 * flight, so batches grow with the load and an idle caller gets no added latency.
 */
export class Batcher<Result> {
  readonly #send: Send<Result>;
  readonly #requestsMax: number;
  readonly #deadlineOf: (addedAt: number) => number;
  readonly #waiting: Entry<Result>[][] = [];
  #lastBytes = 0;
  #requests = 0;
  #respondedAt = 0;
  #scheduled = false;
  #idle: (() => void)[] = [];
  /** The size of the items that are waiting or in flight. */
  bytes = 0;

  /** @param requestsMax the number of concurrent requests; with one, items keep their order */
  constructor(send: Send<Result>, requestsMax: number, deadlineOf = (_since: number) => Infinity) {
    this.#send = send;
    this.#requestsMax = requestsMax;
    // The wait behind requests that a broker has answered is backpressure, and does not count.
    this.#deadlineOf = (addedAt) => deadlineOf(Math.max(addedAt, this.#respondedAt));
  }

  add(item: object): Promise<Result> {
    const json = JSON.stringify(item);
    const bytes = Buffer.byteLength(json);
    let batch = this.#waiting.at(-1);
    if (!batch || batch.length === ITEMS_MAX || this.#lastBytes + bytes > BYTES_MAX) {
      batch = [];
      this.#waiting.push(batch);
      this.#lastBytes = 0;
    }
    this.#lastBytes += bytes;
    this.bytes += bytes;
    this.#schedule();
    const addedAt = performance.now();
    return new Promise((resolve, reject) => batch.push({ json, bytes, addedAt, ended: false, resolve, reject }));
  }

  /** Resolves once no item is waiting or in flight. */
  async idle(): Promise<void> {
    if (this.bytes > 0) await new Promise<void>((resolve) => this.#idle.push(resolve));
  }

  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    setImmediate(() => {
      this.#scheduled = false;
      while (this.#requests < this.#requestsMax && this.#waiting.length > 0) void this.#sendNext();
      if (this.bytes === 0) for (const resolve of this.#idle.splice(0)) resolve();
    });
  }

  async #sendNext(): Promise<void> {
    const batch = this.#waiting.shift() ?? [];
    // The last batch is left out, because it still takes new items.
    const behind = new Set(this.#waiting.slice(0, -1));
    this.#requests++;
    const outage = await this.#deliver(batch);
    if (outage) {
      // These have waited through the same outage, and would otherwise each wait as long again.
      while (behind.has(this.#waiting[0] ?? [])) this.#reject(this.#waiting.shift() ?? [], outage);
      const due = performance.now() + SLACK_MS;
      const overdue = this.#waiting.flat().filter(({ addedAt }) => this.#deadlineOf(addedAt) <= due);
      this.#reject(overdue, outage);
    }
    this.#requests--;
    this.#schedule();
  }

  /** Returns the error if it is an outage. */
  async #deliver(batch: Entry<Result>[]): Promise<GqError | undefined> {
    let sent = batch.filter(({ ended }) => !ended);
    const youngest = sent.at(-1);
    if (!youngest) return undefined;
    // A retry omits the items whose callers have been told of their failure.
    const body = () => {
      sent = sent.filter(({ ended }) => !ended);
      return `{"items":[${sent.map(({ json }) => json).join(',')}]}`;
    };
    const deadline = this.#deadlineOf(youngest.addedAt);
    const stopExpiry = this.#expireBefore(deadline, sent);
    try {
      const { items } = await this.#send(body, deadline).finally(stopExpiry);
      this.#respondedAt = performance.now();
      if (items?.length !== sent.length) {
        throw new GqError(
          'BAD_RESPONSE',
          "The response is not one of gq's REST API. Check the option urls or GQ_HTTP_URL.",
        );
      }
      sent.forEach((entry, index) => {
        if (this.#end(entry)) entry.resolve(items[index] as Result);
      });
      return undefined;
    } catch (error) {
      if (!isOutage(error)) this.#respondedAt = performance.now();
      if (sent.length > 1 && concernsAnItem(error)) return this.#bisect(sent);
      this.#reject(sent, error);
      return isOutage(error) ? error : undefined;
    }
  }

  /** A request lasts until the deadline of its youngest item, so the older ones need a timer. Returns how to stop it. */
  #expireBefore(last: number, entries: Entry<Result>[]): () => void {
    let timer: NodeJS.Timeout | undefined;
    const early = (entry: Entry<Result> | undefined) => entry && this.#deadlineOf(entry.addedAt) + SLACK_MS < last;
    const pending = early(entries[0])
      ? entries.filter(early).map((entry) => ({ entry, at: this.#deadlineOf(entry.addedAt) }))
      : [];
    const expire = () => {
      const now = performance.now();
      const count = pending.findLastIndex(({ at }) => at <= now) + 1;
      this.#reject(
        pending.splice(0, count).map(({ entry }) => entry),
        expired(true),
      );
      if (pending[0]) timer = setTimeout(expire, pending[0].at - now);
    };
    if (pending[0]) timer = setTimeout(expire, Math.max(0, pending[0].at - performance.now()));
    return () => clearTimeout(timer);
  }

  /** A broker rejects a request for one invalid item, and then stores none. */
  async #bisect(batch: Entry<Result>[]): Promise<GqError | undefined> {
    const rest = batch.slice(batch.length >> 1);
    const outage = await this.#deliver(batch.slice(0, -rest.length));
    if (!outage) return this.#deliver(rest);
    this.#reject(rest, outage);
    return outage;
  }

  #reject(entries: Entry<Result>[], error: unknown): void {
    for (const entry of entries) if (this.#end(entry)) entry.reject(error);
  }

  /** Returns false if it had already ended. */
  #end(entry: Entry<Result>): boolean {
    if (entry.ended) return false;
    entry.ended = true;
    this.bytes -= entry.bytes;
    return true;
  }
}

function concernsAnItem(error: unknown): boolean {
  if (!(error instanceof GqError)) return false;
  if (error.code === 'BAD_RESPONSE') return error.status === 413;
  // A job can need a feature that an unfinished upgrade lacks.
  return error.status === 400 || error.status === 413 || error.code === 'UNSUPPORTED_VERSION';
}
