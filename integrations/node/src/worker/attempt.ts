import { AsyncResource } from 'node:async_hooks';
import type { Completion } from '../codec.js';
import type { Job } from './job.js';
import type { Lease } from './lease.js';
import { type JobControl, RunningJob } from './running-job.js';

/** How long an aborted handler has to clean up. */
export const GRACE_MS = 1_000;

/** The worker's side of a running job. */
export class Attempt implements JobControl {
  readonly lease: Lease;
  readonly job: Job;
  /** A copy of the async context in which the attempt was created, for its middleware, handler and listeners. */
  readonly context = new AsyncResource('gq.job');
  readonly startedAt: number;
  /** Zero means no timeout. */
  readonly timeoutMs: number;
  /** When the worker ended the attempt without waiting for its handler, whose outcome then no longer counts. */
  abortedAt: number | undefined;
  /** Set while the executor has not yet started the handler that it was asked to run. */
  waitingSince: number | undefined;
  /** A result that was encoded where its handler ran, with the value that middleware has received for it. */
  encoded: { value: unknown; completion: Completion } | undefined;
  /** Created on demand, because a controller costs more than the rest of a short job. */
  #controller: AbortController | undefined;

  constructor(lease: Lease, defaultTimeoutMs: number, now: number) {
    this.lease = lease;
    this.job = new RunningJob(lease.endpoint, lease.item, this);
    this.startedAt = now;
    this.timeoutMs = lease.item.timeout_ms ?? defaultTimeoutMs;
    if (this.timeoutMs > 0) lease.timesOutAt(now + this.timeoutMs);
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    return this.#controller.signal;
  }

  report(progress: string): void {
    this.lease.progress = progress;
  }

  overdue(now: number): boolean {
    return this.timeoutMs > 0 && now - this.startedAt >= this.timeoutMs;
  }

  abort(reason: Error): void {
    this.abortedAt = performance.now();
    const controller = this.#controller ?? new AbortController();
    this.#controller = controller;
    this.context.runInAsyncScope(() => controller.abort(reason));
  }
}
