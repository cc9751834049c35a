import { randomUUID } from 'node:crypto';
import { GqError } from '../errors.js';
import type { EncodedJob } from '../new-job.js';
import type * as wire from '../wire.js';
import type { Settlement } from '../worker/settler.js';
import { StoredSteps } from './stored-steps.js';

/** Those of a new queue on a broker. */
export const DEFAULT_SETTINGS: Required<wire.QueueSettings> = {
  lease_ms: 30_000,
  max_attempts: 5,
  retry_first_ms: 1_000,
  retry_max_ms: 600_000,
  retry_ms: [],
  hold_ms: 0,
  running_max: 0,
  rate: '',
  key_running_max: 0,
  key_rate: '',
  paused: false,
};

/** No lease expires in memory. A worker notices a cancellation when it renews one, which a test must not wait for. */
const LEASE_MS = 150;

/** Debounced jobs, each of which has superseded the previous one. */
export interface Burst {
  latest: StoredJob;
  readonly firstAt: number;
}

/** A job in memory. Its times are those of its store's clock. */
export class StoredJob {
  readonly request: EncodedJob;
  readonly id: string;
  readonly key: string;
  state: wire.Job['state'];
  dueAt: number;
  /** The batch that a completion job still waits for. */
  afterBatch: string | undefined;
  /** Identifies the current lease. */
  token = '';
  progress: string | undefined;
  readonly steps = new StoredSteps();
  /** The same for the debounced jobs that supersede each other. */
  series: string | undefined;
  /** The waiting step that the handler has saved last, for which the job is parked once its lease is released. */
  #awaited: wire.Step | undefined;
  #supersededIn: Burst | undefined;
  /** The end of the delay with which the job was enqueued. */
  #delayedUntil: number;
  #expiresAt: number;
  #attempts = 0;
  #batchResult: wire.Lease['batch_result'];
  #worker: string | undefined;
  #completion: Pick<wire.Job, 'result' | 'result_format' | 'result_dropped' | 'result_dropped_reason'> = {};
  readonly #times: Pick<wire.Job, 'enqueued_ms' | 'started_ms' | 'ended_ms'>;
  readonly #history: wire.Job['history'] = [];

  constructor(request: EncodedJob, now: number) {
    this.request = request;
    this.id = request.id ?? randomUUID();
    this.key = request.key ?? this.id;
    this.dueAt = request.run_at_ms ?? now + (request.delay_ms ?? 0);
    this.state = this.dueAt > now ? 'scheduled' : 'pending';
    this.#expiresAt = this.dueAt + (request.ttl_ms ?? Infinity);
    this.#delayedUntil = this.dueAt;
    this.#times = { enqueued_ms: now };
    this.series = request.debounce_ms === undefined ? undefined : JSON.stringify([this.key, request.type]);
  }

  get open(): boolean {
    return this.state === 'scheduled' || this.state === 'pending' || this.state === 'in_flight';
  }

  get started(): boolean {
    return this.#times.started_ms !== undefined;
  }

  /** The step for which the job is parked. */
  get waitingFor(): wire.Step | undefined {
    return this.state === 'scheduled' ? this.#awaited : undefined;
  }

  start(worker: string, now: number): wire.Lease {
    this.state = 'in_flight';
    this.token = randomUUID();
    this.#attempts++;
    this.#worker = worker;
    this.#times.started_ms = now;
    return this.lease();
  }

  settle(settlement: Settlement, format: 'text' | undefined, settings: typeof DEFAULT_SETTINGS, now: number): void {
    const awaited = this.#awaited;
    this.#awaited = undefined;
    this.progress = undefined;
    if ('release' in settlement) {
      this.#attempts--;
      if (awaited) this.#park(awaited, now);
      else this.delay(settlement.release.delay_ms ?? 0, now);
    } else if ('complete' in settlement) {
      const { complete } = settlement;
      this.#completion =
        'result_dropped' in complete
          ? { result_dropped: true, result_dropped_reason: complete.result_dropped }
          : { ...complete, result_format: format };
      this.#record(this.#completion.result ?? '', now);
      this.end('completed', now);
    } else {
      const { cause, retry = true, delay_ms } = settlement.fail;
      this.#record(cause, now);
      if (retry && this.#attempts < (this.request.max_attempts ?? settings.max_attempts))
        this.delay(delay_ms ?? this.#backoffMs(settings), now);
      else this.end('dead', now);
    }
  }

  save(request: wire.NewStep, now: number): wire.SavedStep {
    const { size } = this.steps;
    const step = this.steps.save(request, now);
    if (this.steps.size > size) this.#attempts = 1;
    if (step.state === 'waiting') this.#awaited = step;
    return { step, attempt: this.#attempts };
  }

  signal(name: string, value: string, now: number): void {
    const repeated = this.steps.get({ kind: 'signal', name })?.value === value;
    const delayed = this.afterBatch !== undefined || now < this.#delayedUntil;
    if (!repeated && (delayed || !this.open)) {
      throw new GqError('CONFLICT', `The job ${this.id} is ${this.open ? 'delayed' : this.state}.`, { status: 409 });
    }
    this.steps.signal(name, value, now);
    this.wake(now);
  }

  /** Lets a parked job continue if its step has ended. */
  wake(now: number): void {
    const step = this.waitingFor;
    if (!step || this.steps.get(step)?.state === 'waiting') return;
    this.#awaited = undefined;
    this.delay(0, now);
  }

  /** Returns false if the job waits for something other than time. */
  runNow(now: number): boolean {
    const step = this.waitingFor;
    if (this.state !== 'scheduled' || this.afterBatch !== undefined || (step && step.kind !== 'sleep')) return false;
    if (step) this.steps.end(step, now);
    this.#awaited = undefined;
    this.#delayedUntil = now;
    this.delay(0, now);
    return true;
  }

  /** Cancels the job in favour of the burst's latest one. */
  supersede(burst: Burst, now: number): void {
    this.#supersededIn = burst;
    this.#record(`superseded by ${burst.latest.id}`, now);
    this.end('cancelled', now);
  }

  delay(delayMs: number, now: number): void {
    this.dueAt = now + delayMs;
    this.state = delayMs > 0 ? 'scheduled' : 'pending';
  }

  end(state: 'completed' | 'dead' | 'cancelled', now: number): void {
    this.state = state;
    this.#times.ended_ms = now;
  }

  /** Ends the job if it waits although its time to live has passed. */
  expire(now: number): void {
    if (!this.open || this.state === 'in_flight' || this.afterBatch !== undefined || now <= this.#expiresAt) return;
    this.#record('its time to live expired', now);
    this.end('dead', now);
  }

  /** Lets a completion job start. */
  follow(batchResult: wire.Lease['batch_result'], now: number): void {
    this.afterBatch = undefined;
    this.#batchResult = batchResult;
    this.#expiresAt = now + (this.request.ttl_ms ?? Infinity);
    this.delay(0, now);
  }

  retry(now: number): void {
    this.series = undefined; // an old job must not take the place of a newer one
    this.#expiresAt = Infinity;
    this.#awaited = undefined;
    this.#attempts = 0;
    this.#times.ended_ms = undefined;
    this.delay(0, now);
  }

  lease(): wire.Lease {
    const { type, timeout_ms, batch, headers } = this.request;
    const text = (data: string) => ({ encoding: 'utf8', data }) as const;
    return {
      lease: this.token,
      lease_ms: LEASE_MS,
      attempt: this.#attempts,
      isolation: 'none',
      job_id: this.id,
      type,
      timeout_ms: timeout_ms || undefined,
      batch,
      batch_result: this.#batchResult,
      steps: this.steps.all,
      record: {
        partition: 0,
        offset: 0,
        key: text(this.key),
        value: this.#payload(),
        headers: Object.entries({ ...headers, 'gq-job-format': this.#format() }).map(([name, value]) => ({
          name,
          value: text(value),
        })),
      },
    };
  }

  status(): wire.Job {
    const { type, priority = 0, batch, debounce_ms, debounce_max_ms } = this.request;
    return {
      id: this.id,
      key: this.key,
      type,
      state: this.state,
      priority,
      attempts: this.#attempts,
      worker: this.#worker,
      progress: this.progress,
      ...this.#completion,
      ...this.#times,
      due_ms: this.state === 'scheduled' ? this.dueAt : undefined,
      batch,
      after_batch: this.afterBatch,
      history: this.#history,
      payload: this.#payload(),
      payload_format: this.#format(),
      steps: this.steps.size > 0 ? this.steps.all : undefined,
      waiting_for: this.waitingFor,
      superseded_by: this.#supersededIn?.latest.id,
      debounce_ms,
      debounce_max_ms,
    };
  }

  #park(step: wire.Step, now: number): void {
    this.#awaited = step;
    this.state = 'scheduled';
    this.dueAt = step.until_ms ?? Infinity;
    this.wake(now);
  }

  #payload(): wire.Bytes {
    const { payload = '', payload_base64 } = this.request;
    return payload_base64 === undefined
      ? { encoding: 'utf8', data: payload }
      : { encoding: 'base64', data: payload_base64 };
  }

  #format(): 'json' | 'bytes' {
    return this.request.payload_base64 === undefined ? 'json' : 'bytes';
  }

  #backoffMs({ retry_ms, retry_first_ms, retry_max_ms }: typeof DEFAULT_SETTINGS): number {
    const delays = this.request.backoff_ms ?? retry_ms;
    const listed = delays[this.#attempts - 1] ?? delays.at(-1);
    return listed ?? Math.min(retry_max_ms, retry_first_ms * 2 ** (this.#attempts - 1));
  }

  #record(text: string, now: number): void {
    this.#history.push({ ended_ms: now, worker: this.#worker ?? '', text });
  }
}
