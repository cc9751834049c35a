import { invalid, segment } from './checks.js';
import type { Endpoint } from './endpoint.js';
import type { Enqueuer } from './enqueuer.js';
import { ignoreNotFound } from './errors.js';
import type { EnqueuedJob } from './job-handle.js';
import { type EnqueueOptions, encodeJob, JOB_OPTIONS, type JobOptions, type NewJob } from './new-job.js';
import { type BatchStatus, statusOf } from './status.js';
import type { AnyJobs, JobArguments, JobType, PayloadOf, ResultOf } from './types.js';
import type * as wire from './wire.js';

type MemberOptions = Omit<EnqueueOptions, 'batch'>;

/** A named set of jobs, whose completion job runs once all of them have ended. */
export class Batch<Jobs = AnyJobs> {
  readonly name: string;
  readonly #endpoint: Endpoint;
  readonly #enqueuer: Enqueuer;
  readonly #path: string;
  readonly #pending = new Set<Promise<unknown>>();

  /** @internal */
  constructor(endpoint: Endpoint, enqueuer: Enqueuer, name: string) {
    this.name = name;
    this.#endpoint = endpoint;
    this.#enqueuer = enqueuer;
    this.#path = `${endpoint.path}/batches/${segment('name', name)}`;
  }

  /** Like `Queue.enqueue`. */
  async enqueue<Type extends JobType<Jobs>>(
    type: Type,
    ...[payload, options = {}]: JobArguments<PayloadOf<Jobs, Type>, MemberOptions>
  ): Promise<EnqueuedJob<ResultOf<Jobs, Type>>> {
    return this.#track(this.#enqueuer.one(type, payload, this.#member(options)));
  }

  /** Like `Queue.enqueueMany`. */
  async enqueueMany(jobs: readonly NewJob<Jobs, MemberOptions>[]): Promise<EnqueuedJob[]> {
    return this.#track(this.#enqueuer.many(jobs.map((job) => this.#member(job))));
  }

  /**
   * Enqueues the completion job; repeating the call has no effect. It first waits for this object's enqueues that are in
   * flight, and rejects if one of them fails.
   */
  async seal<Type extends JobType<Jobs>>(
    type: Type,
    ...[payload, options = {}]: JobArguments<PayloadOf<Jobs, Type>, JobOptions>
  ): Promise<EnqueuedJob<ResultOf<Jobs, Type>>> {
    const job = encodeJob(type, payload, options, JOB_OPTIONS, this.#endpoint.encoder);
    await Promise.all(this.#pending);
    const path = `${this.#path}/seal`;
    return this.#enqueuer.submit(job, () =>
      this.#endpoint.sendOrCreate({ method: 'POST', path, body: JSON.stringify(job) }),
    );
  }

  /** Returns undefined if the batch has no jobs and is not sealed. */
  async status(): Promise<BatchStatus | undefined> {
    const batch = await this.#endpoint.send<wire.Batch>({ method: 'GET', path: this.#path }).catch(ignoreNotFound);
    if (!batch) return undefined;
    const { open, completed, dead, cancelled, completion } = batch;
    return { open, completed, dead, cancelled, completion: completion && statusOf(completion, this.#endpoint.encoder) };
  }

  #member<Job extends object>(job: Job): Job & { batch: string } {
    const member = { batch: this.name, ...job };
    if (member.batch !== this.name) throw invalid('batch', member.batch, `${this.name}, or no such option`);
    return member;
  }

  #track<Value>(enqueued: Promise<Value>): Promise<Value> {
    this.#pending.add(enqueued);
    return enqueued.finally(() => this.#pending.delete(enqueued));
  }
}
