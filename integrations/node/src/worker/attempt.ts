import { AsyncResource } from 'node:async_hooks';
import type { Completion } from '../codec.js';
import type { Endpoint } from '../endpoint.js';
import type { EncodedJob } from '../new-job.js';
import type * as wire from '../wire.js';
import { Workflow, type WorkflowHost } from '../workflow/workflow.js';
import type { Lease } from './lease.js';
import { type JobControl, RunningJob } from './running-job.js';
import type { StepSaver } from './step-saver.js';

/** How long an aborted handler has to clean up. */
export const GRACE_MS = 1_000;

/** The worker's side of a running job. */
export class Attempt implements JobControl, WorkflowHost {
  readonly lease: Lease;
  readonly job: RunningJob;
  readonly workflow: Workflow;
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
  readonly #saver: StepSaver;
  readonly #review: (attempt: Attempt) => void;

  /** @param review aborts the attempt if it is overdue or lost, which no timer does while a handler blocks the event loop */
  constructor(
    lease: Lease,
    saver: StepSaver,
    review: (attempt: Attempt) => void,
    defaultTimeoutMs: number,
    now: number,
  ) {
    this.lease = lease;
    this.#saver = saver;
    this.#review = review;
    this.workflow = new Workflow(this, lease.item.steps);
    this.job = new RunningJob(lease.endpoint, lease.item, this);
    this.startedAt = now;
    this.timeoutMs = lease.item.timeout_ms ?? defaultTimeoutMs;
    if (this.timeoutMs > 0) lease.timesOutAt(now + this.timeoutMs);
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    return this.#controller.signal;
  }

  get endpoint(): Endpoint {
    return this.lease.endpoint;
  }

  throwIfAborted(): void {
    this.#review(this);
    if (this.abortedAt !== undefined) throw this.signal.reason;
  }

  async save(request: wire.NewStep): Promise<wire.Step> {
    const { step, attempt } = await this.#saver.save(this, request);
    this.job.attempt = attempt;
    return step;
  }

  enqueue(children: EncodedJob[]): Promise<void> {
    return this.#saver.enqueue(this, children);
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
