import { GqError } from './errors.js';
import type * as wire from './wire.js';

export const ITEMS_MAX = 1_000;
/** Half of the smallest limit that a broker has for a request's body. */
const BYTES_MAX = 2 << 20;

interface Entry<Result> {
  json: string;
  bytes: number;
  resolve(result: Result): void;
  reject(error: unknown): void;
}

/**
 * Combines items into bulk requests. An item waits only for the end of the event loop's turn, or for a request in
 * flight, so batches grow with the load and an idle caller gets no added latency.
 */
export class Batcher<Result> {
  readonly #send: (body: string) => Promise<wire.Page<Result>>;
  readonly #requestsMax: number;
  readonly #waiting: Entry<Result>[][] = [];
  #lastBytes = 0;
  #requests = 0;
  #scheduled = false;
  #idle: (() => void)[] = [];
  /** The size of the items that are waiting or in flight. */
  bytes = 0;

  /** @param requestsMax the number of concurrent requests; with one, items keep their order */
  constructor(send: (body: string) => Promise<wire.Page<Result>>, requestsMax: number) {
    this.#send = send;
    this.#requestsMax = requestsMax;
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
    return new Promise((resolve, reject) => batch.push({ json, bytes, resolve, reject }));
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
    // These have waited through the same outage, and would otherwise each wait as long again.
    while (outage && behind.has(this.#waiting[0] ?? [])) this.#reject(this.#waiting.shift() ?? [], outage);
    this.#requests--;
    this.#schedule();
  }

  /** Returns the error if it is an outage. */
  async #deliver(batch: Entry<Result>[]): Promise<GqError | undefined> {
    try {
      const { items } = await this.#send(`{"items":[${batch.map(({ json }) => json).join(',')}]}`);
      batch.forEach((entry, index) => {
        this.bytes -= entry.bytes;
        entry.resolve(items[index] as Result);
      });
      return undefined;
    } catch (error) {
      if (batch.length > 1 && concernsAnItem(error)) return this.#bisect(batch);
      this.#reject(batch, error);
      return error instanceof GqError && error.retriable ? error : undefined;
    }
  }

  /** A broker rejects a request for one invalid item, and then stores none. */
  async #bisect(batch: Entry<Result>[]): Promise<GqError | undefined> {
    const rest = batch.splice(batch.length >> 1);
    const outage = await this.#deliver(batch);
    if (!outage) return this.#deliver(rest);
    this.#reject(rest, outage);
    return outage;
  }

  #reject(entries: Entry<Result>[], error: unknown): void {
    for (const entry of entries) {
      this.bytes -= entry.bytes;
      entry.reject(error);
    }
  }
}

function concernsAnItem(error: unknown): boolean {
  if (!(error instanceof GqError)) return false;
  // A job can need a feature that an unfinished upgrade lacks.
  return error.status === 400 || error.status === 413 || error.code === 'UNSUPPORTED_VERSION';
}
