import { decode, rawBytes } from '../codec.js';
import type { Job } from './job.js';
import type { Lease } from './lease.js';

const PROGRESS_LENGTH_MAX = 500;

/** The worker's side of a running job. */
export class Attempt {
  readonly lease: Lease;
  readonly startedAt: number;
  /** Zero means no timeout. */
  readonly timeoutMs: number;
  /** When the worker ended the attempt without waiting for its handler, whose outcome then no longer counts. */
  abortedAt: number | undefined;
  #controller: AbortController | undefined;

  constructor(lease: Lease, defaultTimeoutMs: number, now: number) {
    this.lease = lease;
    this.startedAt = now;
    this.timeoutMs = lease.item.timeout_ms ?? defaultTimeoutMs;
  }

  /** Created on demand, because a controller costs more than the rest of a short job. */
  get controller(): AbortController {
    this.#controller ??= new AbortController();
    return this.#controller;
  }

  overdue(now: number): boolean {
    return this.timeoutMs > 0 && now - this.startedAt >= this.timeoutMs;
  }

  abort(reason: Error): void {
    this.abortedAt = performance.now();
    this.controller.abort(reason);
  }
}

/** The handler's side of a running job. */
export class RunningJob implements Job {
  readonly id: string;
  readonly type: string;
  readonly attempt: number;
  readonly payload: unknown;
  readonly batch: Job['batch'];
  readonly batchResult: Job['batchResult'];
  readonly #attempt: Attempt;

  constructor(attempt: Attempt) {
    const { item, jobId } = attempt.lease;
    this.#attempt = attempt;
    this.id = jobId;
    this.type = item.type ?? '';
    this.attempt = item.attempt;
    this.payload = decode(item.record.value);
    this.batch = item.batch;
    this.batchResult = item.batch_result;
  }

  get key(): string {
    return rawBytes(this.#attempt.lease.item.record.key).toString();
  }

  get bytes(): Uint8Array {
    return rawBytes(this.#attempt.lease.item.record.value);
  }

  get headers(): Record<string, string> {
    const own = this.#attempt.lease.item.record.headers.filter(({ name }) => !name.startsWith('gq-'));
    return Object.fromEntries(own.map(({ name, value }) => [name, rawBytes(value).toString()]));
  }

  get signal(): AbortSignal {
    return this.#attempt.controller.signal;
  }

  get progress(): Job['progress'] {
    return (value) => {
      const text = typeof value === 'string' ? value : (JSON.stringify(value) ?? '');
      this.#attempt.lease.progress = text.slice(0, PROGRESS_LENGTH_MAX).toWellFormed();
    };
  }
}
