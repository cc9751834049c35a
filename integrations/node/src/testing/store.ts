import { GqError } from '../errors.js';
import type { EncodedJob } from '../new-job.js';
import type * as wire from '../wire.js';
import type { Settlement } from '../worker/settler.js';
import { type Burst, DEFAULT_SETTINGS, StoredJob } from './stored-job.js';

export interface LeaseRequest {
  worker: string;
  types: string[];
  tags?: string[];
  max: number;
}

export type SettlementRequest = { lease: string } & (Settlement | { extend: { progress?: string } });

export type StepRequest = { lease: string } & wire.NewStep;

const LEASE_LOST: wire.Problem = {
  status: 409,
  name: 'LEASE_LOST',
  detail: 'The job no longer belongs to this worker.',
  retriable: false,
  outcome_unknown: false,
};

/** The jobs of a queue in memory. Its clock stands still until it is advanced. */
export class Store {
  readonly settings = { ...DEFAULT_SETTINGS };
  readonly #jobs = new Map<string, StoredJob>();
  readonly #leased = new Map<string, StoredJob>();
  /** The last burst of each debounced series. */
  readonly #bursts = new Map<string, Burst>();
  #now = Date.now();

  get now(): number {
    return this.#now;
  }

  /** In the order of their enqueues. */
  get jobs(): StoredJob[] {
    return [...this.#jobs.values()];
  }

  /** The end of the next delay or sleep, or Infinity. */
  get nextDueAt(): number {
    return earliest(this.jobs.filter((job) => job.waitingFor?.kind !== 'signal'));
  }

  /** Like `nextDueAt`, but also considers the timeouts of waits for signals. */
  get nextDeadline(): number {
    return earliest(this.jobs);
  }

  enqueue(request: EncodedJob, afterBatch?: string): wire.Enqueued {
    const job = new StoredJob(request, this.#now);
    const identity = JSON.stringify([job.key, job.id]);
    const known = this.#jobs.get(identity);
    if (known && !(request.replace && known.state === 'cancelled')) {
      const { type } = known.request;
      return { id: job.id, created: false, known_type: type === request.type ? undefined : type };
    }
    this.#jobs.set(identity, job);
    if (job.series !== undefined) this.#debounce(job, job.series);
    if (afterBatch !== undefined) {
      job.afterBatch = afterBatch;
      job.delay(Infinity, this.#now);
    }
    return { id: job.id, created: true };
  }

  find(id: string, key: unknown): StoredJob {
    const exact = this.#jobs.get(JSON.stringify([key ?? id, id]));
    const [job, another] = exact ? [exact] : this.jobs.filter((each) => !key && each.id === id);
    if (another) {
      throw new GqError('INVALID_REQUEST', `Several jobs have the id '${id}'. Select one by its key.`, { status: 400 });
    }
    if (!job) throw new GqError('UNKNOWN_RESOURCE', `The job ${id} does not exist.`, { status: 404 });
    return job;
  }

  batch(name: string): Omit<wire.Batch, 'completion'> {
    const members = this.jobs.filter(({ request }) => request.batch === name);
    const count = (state: string) => members.filter((job) => job.state === state).length;
    const open = members.filter((job) => job.open).length;
    return { name, open, completed: count('completed'), dead: count('dead'), cancelled: count('cancelled') };
  }

  resultOf(batch: string): wire.BatchResult {
    const { completed, dead, cancelled } = this.batch(batch);
    return { batch, completed, dead, cancelled };
  }

  /** Returns the jobs that the worker would receive next. */
  available({ types, tags = [], max }: LeaseRequest): StoredJob[] {
    this.#completeBatches();
    if (this.settings.paused) return [];
    const running = new Set(this.jobs.filter((job) => job.open && job.started).map((job) => job.series));
    return this.jobs
      .filter(({ state, request }) => state === 'pending' && types.includes(request.type))
      .filter(({ request }) => (request.tags ?? []).every((tag) => tags.includes(tag)))
      .filter(({ series, started }) => series === undefined || started || !running.has(series))
      .sort((a, b) => (b.request.priority ?? 0) - (a.request.priority ?? 0))
      .slice(0, max);
  }

  lease(request: LeaseRequest): wire.Lease[] {
    return this.available(request).map((job) => {
      const lease = job.start(request.worker, this.#now);
      this.#leased.set(lease.lease, job);
      return lease;
    });
  }

  /** Whether a worker holds a job. */
  get busy(): boolean {
    return this.jobs.some(({ state }) => state === 'in_flight');
  }

  settle(request: SettlementRequest, format?: 'text'): wire.SettlementOutcome {
    const job = this.#leased.get(request.lease);
    if (job?.state !== 'in_flight') return { error: LEASE_LOST };
    if ('extend' in request) {
      job.progress = request.extend.progress;
    } else {
      this.#leased.delete(request.lease);
      job.settle(request, format, this.settings, this.#now);
    }
    return {};
  }

  save({ lease, ...request }: StepRequest): wire.SavedStep {
    const job = this.#leased.get(lease);
    if (job?.state !== 'in_flight') return { error: LEASE_LOST };
    try {
      return job.save(request, this.#now);
    } catch (error) {
      if (!(error instanceof GqError)) throw error;
      return { error: { ...LEASE_LOST, status: error.status ?? 400, name: error.code, detail: error.message } };
    }
  }

  /** @param timesOut whether waits for signals may time out, which only a test's explicit request lets them do */
  advanceTo(time: number, timesOut: boolean): void {
    this.#now = time;
    for (const job of this.jobs) {
      job.expire(time);
      job.steps.expire('sleep', time);
      if (timesOut) job.steps.expire('signal', time);
      if (job.waitingFor) job.wake(time);
      else if (job.state === 'scheduled' && job.dueAt <= time) job.state = 'pending';
    }
  }

  #debounce(job: StoredJob, series: string): void {
    const { debounce_ms = 0, debounce_max_ms = Infinity } = job.request;
    const burst = this.#bursts.get(series);
    const earlier = burst?.latest;
    if (burst && earlier?.open && !earlier.started) {
      burst.latest = job;
      earlier.supersede(burst, this.#now);
      job.delay(Math.min(debounce_ms, burst.firstAt + debounce_max_ms - this.#now), this.#now);
    } else {
      this.#bursts.set(series, { latest: job, firstAt: this.#now });
      job.delay(debounce_ms, this.#now);
    }
  }

  #completeBatches(): void {
    const open = this.jobs.filter((job) => job.open);
    const unfinished = new Set(open.map(({ request }) => request.batch));
    const ended = (batch: string | undefined): batch is string => batch !== undefined && !unfinished.has(batch);
    for (const job of open) {
      if (ended(job.afterBatch)) job.follow(this.resultOf(job.afterBatch), this.#now);
      // A broker also takes a moment, so a parent always waits, even for an empty list.
      if (job.state === 'in_flight') continue;
      for (const step of job.steps.all) {
        if (step.state !== 'waiting' || !ended(step.batch)) continue;
        job.steps.end(step, this.#now, { batch_result: this.resultOf(step.batch) });
        job.wake(this.#now);
      }
    }
  }
}

function earliest(jobs: StoredJob[]): number {
  return jobs.reduce((at, job) => (job.state === 'scheduled' ? Math.min(at, job.dueAt) : at), Infinity);
}
