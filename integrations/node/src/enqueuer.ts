import { randomUUID } from 'node:crypto';
import { Batcher, ITEMS_MAX } from './batcher.js';
import type { Endpoint } from './endpoint.js';
import { EnqueueManyError } from './enqueue-many-error.js';
import { GqError, JobTypeConflictError, messageOf } from './errors.js';
import { EnqueuedJob } from './job-handle.js';
import { ENQUEUE_OPTIONS, type EncodedJob, type EnqueueOptions, encodeJob } from './new-job.js';
import type * as wire from './wire.js';

export type UntypedJob = EnqueueOptions & { type: string; payload?: unknown };

/** Sends a queue's new jobs in bulk requests, in the order of the calls. */
export class Enqueuer {
  readonly #endpoint: Endpoint;
  readonly #batcher: Batcher<wire.Enqueued>;

  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint;
    const path = `${endpoint.path}/enqueue`;
    this.#batcher = new Batcher(
      (body, deadline) => endpoint.sendOrCreate({ method: 'POST', path, body, deadline }),
      1,
      (since) => endpoint.deadline(since),
    );
  }

  async one<Result>(type: string, payload: unknown, options: EnqueueOptions = {}): Promise<EnqueuedJob<Result>> {
    const job = encodeJob(type, payload, options, ENQUEUE_OPTIONS, this.#endpoint.encoder);
    job.id ??= randomUUID(); // before the first attempt, so that a retry cannot store the job twice
    return this.encoded(job);
  }

  /** The job must have an id. */
  encoded<Result>(job: EncodedJob): Promise<EnqueuedJob<Result>> {
    return this.submit(job, () => this.#batcher.add(job));
  }

  /** Sends the job inside the queue's instrumentation, which may add headers to it. */
  submit<Result>(job: EncodedJob, send: () => Promise<wire.Enqueued>): Promise<EnqueuedJob<Result>> {
    const { name, instrumentation } = this.#endpoint;
    const store = () =>
      send().then(({ id, created, known_type }) => {
        if (known_type !== undefined) throw new JobTypeConflictError(id, job.type, known_type);
        return new EnqueuedJob<Result>(this.#endpoint, id, job.key, created);
      });
    if (!instrumentation.enqueue) return store();
    job.headers = { ...job.headers };
    return instrumentation.enqueue({ queue: name, type: job.type, id: job.id, headers: job.headers }, store);
  }

  async many(jobs: readonly UntypedJob[]): Promise<EnqueuedJob[]> {
    const outcomes: (EnqueuedJob | Error)[] = [];
    let previous: Promise<(EnqueuedJob | Error)[]> = Promise.resolve([]);
    // Each chunk is encoded while the previous one is in flight, and no more than these two are held as JSON.
    for (let from = 0; from < jobs.length; from += ITEMS_MAX) {
      const chunk = Promise.all(jobs.slice(from, from + ITEMS_MAX).map((job) => this.#outcome(job)));
      const ended = await previous;
      outcomes.push(...ended);
      previous = chunk;
      const outage = ended.find((outcome) => outcome instanceof GqError && outcome.retriable);
      if (outage) {
        const unsent = jobs.slice(from + ITEMS_MAX).map(() => outage);
        throw new EnqueueManyError(outcomes.concat(await chunk, unsent));
      }
    }
    outcomes.push(...(await previous));
    if (outcomes.every((outcome) => outcome instanceof EnqueuedJob)) return outcomes;
    throw new EnqueueManyError(outcomes);
  }

  idle(): Promise<void> {
    return this.#batcher.idle();
  }

  async #outcome(job: UntypedJob): Promise<EnqueuedJob | Error> {
    try {
      const { type, payload, ...options } = job;
      return await this.one(type, payload, options);
    } catch (error) {
      return error instanceof Error ? error : new Error(messageOf(error));
    }
  }
}
