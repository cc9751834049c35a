import { randomUUID } from 'node:crypto';
import { Batch } from './batch.js';
import { checkName, checkOptions, invalid } from './checks.js';
import { checkComplete, Endpoint } from './endpoint.js';
import { Enqueuer } from './enqueuer.js';
import { GqError } from './errors.js';
import { type EnqueuedJob, JobHandle } from './job-handle.js';
import type { EnqueueOptions, NewJob } from './new-job.js';
import { decodeSettings, encodeSettings, type QueueSettings } from './queue-settings.js';
import { Schedules } from './schedules.js';
import { connectionOf, type QueueOptions, settingsOf } from './settings.js';
import { type JobState, type JobStatus, statusOf } from './status.js';
import { type Sender, Transport } from './transport.js';
import type { AnyJobs, JobArguments, JobType, PayloadOf, ResultOf } from './types.js';
import type * as wire from './wire.js';
import type { Handlers } from './worker/job.js';
import { Worker, type WorkerOptions } from './worker/worker.js';

export interface ListOptions {
  state?: JobState;
  type?: string;
  key?: string;
  batch?: string;
  /** The default is `newest`. `oldest` lists one partition after another. */
  order?: 'newest' | 'oldest';
}

export type JobCounts = Record<Exclude<JobState, 'ended'>, number>;

/**
 * A job queue. It connects on first use, and keeps the process alive only while a call or a worker is active.
 *
 * @typeParam Jobs the job types, such as `{ resize: { payload: { url: string }; result: number } }`
 */
export class Queue<Jobs = AnyJobs> {
  readonly name: string;
  readonly schedules: Schedules<Jobs>;
  readonly #endpoint: Endpoint;
  readonly #enqueuer: Enqueuer;
  #closed = false;

  /** @param name the default is `jobs` */
  constructor(name?: string, options?: QueueOptions);
  /** @internal */
  constructor(name: string, options: QueueOptions, sender: Sender);
  constructor(name = 'jobs', options: QueueOptions = {}, sender?: Sender) {
    const settings = settingsOf(options);
    this.name = name;
    this.#endpoint = new Endpoint(name, settings, sender ?? new Transport(connectionOf(options, settings.logger)));
    this.#enqueuer = new Enqueuer(this.#endpoint);
    this.schedules = new Schedules(this.#endpoint);
  }

  /** @internal */
  protected get endpoint(): Endpoint {
    return this.#endpoint;
  }

  /** Resolves once the job is stored. Concurrent calls share requests, keep their order, and fail separately. */
  enqueue<Type extends JobType<Jobs>>(
    type: Type,
    ...[payload, options]: JobArguments<PayloadOf<Jobs, Type>, EnqueueOptions>
  ): Promise<EnqueuedJob<ResultOf<Jobs, Type>>> {
    return this.#enqueuer.one(type, payload, options);
  }

  /** Enqueues any number of jobs. It is not atomic: `EnqueueManyError` reports the outcome of each job. */
  enqueueMany(jobs: readonly NewJob<Jobs>[]): Promise<EnqueuedJob[]> {
    return this.#enqueuer.many(jobs);
  }

  /**
   * Starts a worker, which receives only the types that have a handler.
   *
   * @param handlers the handlers, or the path or URL of a module whose default export they are. Those of a module run
   *   in child processes or threads, which are killed on a timeout or cancellation.
   */
  work(handlers: Handlers<Jobs> | string | URL, options: WorkerOptions = {}): Worker {
    return Queue.work<Jobs>([this], handlers, options);
  }

  /** Starts one worker whose slots several queues share, in turns. Closing any of the queues stops it. */
  static work<Jobs = AnyJobs>(
    // biome-ignore lint/suspicious/noExplicitAny: each queue may declare only some of the worker's types.
    queues: readonly Queue<any>[],
    handlers: Handlers<Jobs> | string | URL,
    options: WorkerOptions = {},
  ): Worker {
    const [first, ...others] = Array.isArray(queues) ? new Set<Queue>(queues) : [];
    if (!first || !queues.every((queue) => queue instanceof Queue))
      throw invalid('queues', queues, 'one or more queues');
    if (queues.some((queue) => queue.#closed)) throw new GqError('CLOSED', 'The queue is closed.');
    const endpoints = [first.#endpoint, ...others.map((queue) => queue.#endpoint)] as const;
    return new Worker(endpoints, handlers as Handlers | string | URL, options);
  }

  /** Refers to a job without a request. The key is needed only if several jobs have the id. */
  job<Type extends JobType<Jobs> = JobType<Jobs>>(id: string, key?: string): JobHandle<ResultOf<Jobs, Type>> {
    return new JobHandle(this.#endpoint, checkName('id', id), key);
  }

  /** Sends a signal to a job, like `JobHandle.signal`. */
  async signal(id: string, name: string, value?: unknown, options: { key?: string } = {}): Promise<void> {
    checkOptions(options, ['key']);
    await this.job(id, options.key).signal(name, value);
  }

  /** Refers to a batch without a request. The default name is random. */
  batch(name: string = randomUUID()): Batch<Jobs> {
    return new Batch(this.#endpoint, this.#enqueuer, name);
  }

  /** Lists jobs without their payloads, and requests further pages as the loop needs them. */
  async *list(options: ListOptions = {}): AsyncGenerator<JobStatus> {
    checkOptions(options, ['state', 'type', 'key', 'batch', 'order']);
    const query = { ...options, order: options.order ?? 'newest' };
    for await (const job of this.#endpoint.items<wire.Job>(`${this.#endpoint.path}/jobs`, query))
      yield statusOf(job, this.#endpoint.encoder);
  }

  /** Counts jobs by state. Completed and cancelled jobs are counted since the queue was created. */
  async counts(): Promise<JobCounts> {
    const queue = await this.#endpoint.send<wire.Queue>({ method: 'GET', path: this.#endpoint.path });
    checkComplete(queue.unavailable_partitions);
    const { ready, leased, retrying, delayed, acknowledged, dead, cancelled } = queue.depth;
    return {
      scheduled: delayed + retrying,
      pending: ready,
      in_flight: leased,
      completed: acknowledged,
      dead,
      cancelled,
    };
  }

  async settings(): Promise<QueueSettings> {
    return decodeSettings(await this.#endpoint.send({ method: 'GET', path: this.#endpoint.path }));
  }

  /** Changes the given settings for all clients of the queue, and returns all settings. It creates a missing queue. */
  async configure(changes: Partial<QueueSettings>): Promise<QueueSettings> {
    const body = JSON.stringify(encodeSettings(changes));
    return decodeSettings(await this.#endpoint.sendOrCreate({ method: 'PATCH', path: this.#endpoint.path, body }));
  }

  /** Suspends the delivery to all workers, which finish the jobs that they hold. Enqueues continue. */
  async pause(): Promise<void> {
    await this.configure({ paused: true });
  }

  async resume(): Promise<void> {
    await this.configure({ paused: false });
  }

  /** Stops the queue's workers, waits for enqueues in flight, and closes the connections, which fails other calls. */
  async close(): Promise<void> {
    this.#closed = true;
    await Promise.all([...this.#endpoint.workers].map((worker) => worker.stop()));
    await this.#enqueuer.idle();
    await this.#endpoint.close();
  }
}
