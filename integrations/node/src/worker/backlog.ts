import type { Lease } from './lease.js';

const SIZE_MAX = 16 << 20;

/** The leased jobs that have not started, in the order of their receipt. */
export class Backlog {
  #leases: Lease[] = [];
  #head = 0;
  #size = 0;

  get length(): number {
    return this.#leases.length - this.#head;
  }

  get full(): boolean {
    return this.#size >= SIZE_MAX;
  }

  add(lease: Lease): void {
    this.#leases.push(lease);
    this.#size += lease.size;
  }

  peek(): Lease | undefined {
    return this.#leases[this.#head];
  }

  first(count: number): Lease[] {
    return this.#leases.slice(this.#head, this.#head + count);
  }

  shift(): Lease | undefined {
    const lease = this.peek();
    if (!lease) return undefined;
    this.#size -= lease.size;
    if (++this.#head >= this.#leases.length / 2) {
      this.#leases = this.#leases.slice(this.#head);
      this.#head = 0;
    }
    return lease;
  }
}
