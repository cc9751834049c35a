/** A lease that waits for a slot, and that either thread may claim. */
const WAITING = 0;
/** A lease that is running, or that the worker holds for another reason. */
const HELD = 1;
/** A lease that is settled or lost, or that the keeper has released. */
const ENDED = 2;

/** The time on a clock that all threads share. */
export function sharedNow(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

/** The states of one response's leases, in memory that the worker and the keeper's thread share. */
export class SharedLeases {
  readonly buffer: SharedArrayBuffer;
  /** When the worker last renewed each lease. */
  readonly renewedAt: Float64Array;
  /** When each running attempt times out, or 0. */
  readonly timeoutAt: Float64Array;
  readonly #states: Int32Array;

  constructor(count: number, buffer = new SharedArrayBuffer(20 * count)) {
    this.buffer = buffer;
    this.renewedAt = new Float64Array(buffer, 0, count);
    this.timeoutAt = new Float64Array(buffer, 8 * count, count);
    this.#states = new Int32Array(buffer, 16 * count, count);
  }

  waits(index: number): boolean {
    return Atomics.load(this.#states, index) === WAITING;
  }

  ended(index: number): boolean {
    return Atomics.load(this.#states, index) === ENDED;
  }

  /** Returns false if the keeper has released the lease. */
  hold(index: number): boolean {
    return Atomics.compareExchange(this.#states, index, WAITING, HELD) !== ENDED;
  }

  /** Returns true if the lease was waiting, in which case the worker will not start it. */
  takeWaiting(index: number): boolean {
    return Atomics.compareExchange(this.#states, index, WAITING, ENDED) === WAITING;
  }

  end(index: number): void {
    Atomics.store(this.#states, index, ENDED);
  }
}
