import { checkInteger, segment, YEAR_MS } from './checks.js';
import type { Endpoint } from './endpoint.js';
import { ignoreNotFound } from './errors.js';
import { encodeJob, JOB_OPTIONS, type JobOptions, type NewJob } from './new-job.js';
import { dateOf } from './status.js';
import type { AnyJobs } from './types.js';
import type * as wire from './wire.js';

type Timing =
  | {
      cron: string;
      /** The default is UTC. */
      zone?: string;
      everyMs?: undefined;
    }
  | { everyMs: number; cron?: undefined; zone?: undefined };

interface ScheduleOptions extends Omit<JobOptions, 'batch'> {
  /** Skips a firing while the job of the previous one has not ended. */
  skipIfOpen?: boolean;
  key?: string;
}

export type NewSchedule<Jobs = AnyJobs> = NewJob<Jobs, ScheduleOptions> & Timing;

export interface Schedule {
  name: string;
  type: string;
  cron?: string;
  zone?: string;
  everyMs?: number;
  skipIfOpen: boolean;
  paused: boolean;
  /** Absent while the schedule is paused. */
  nextAt?: Date;
  lastFiredAt?: Date;
  lastSkippedAt?: Date;
  lastJobId?: string;
}

const OPTIONS = [...JOB_OPTIONS.filter((name) => name !== 'batch'), 'key'] as const;

/** A queue's recurring jobs. The brokers fire them, so no client needs to keep running. */
export class Schedules<Jobs = AnyJobs> {
  readonly #endpoint: Endpoint;
  readonly #topic: string;

  /** @internal */
  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint;
    this.#topic = `/topics/${segment('name', endpoint.name)}`;
  }

  /** Creates or replaces a schedule. A paused one stays paused. */
  async put(name: string, schedule: NewSchedule<Jobs>): Promise<void> {
    const { type, payload, cron, zone, everyMs, skipIfOpen, ...options } = schedule as NewSchedule;
    checkInteger('everyMs', everyMs, 1_000, YEAR_MS);
    const job = encodeJob(type, payload, options, OPTIONS, this.#endpoint.encoder);
    const body = JSON.stringify({ cron, zone, every_ms: everyMs, skip_if_open: skipIfOpen, job });
    await this.#endpoint.sendOrCreate({ method: 'PUT', path: this.#path(name), body });
  }

  /** Returns undefined if the schedule does not exist. */
  async get(name: string): Promise<Schedule | undefined> {
    return this.#endpoint
      .send<wire.Schedule>({ method: 'GET', path: this.#path(name) })
      .then(scheduleOf, ignoreNotFound);
  }

  /** Lists the schedules by name. */
  async *list(): AsyncGenerator<Schedule> {
    for await (const item of this.#endpoint.items<wire.Schedule>(`${this.#topic}/named-schedules`))
      yield scheduleOf(item);
  }

  pause(name: string): Promise<Schedule> {
    return this.#change(name, 'pause');
  }

  /** Firings that fell into the pause are not made up for. */
  resume(name: string): Promise<Schedule> {
    return this.#change(name, 'resume');
  }

  /** Fires the schedule now, even if it is paused. It is not retried after an attempt that may have taken effect. */
  fire(name: string): Promise<Schedule> {
    return this.#change(name, 'fire');
  }

  /** Has no effect if the schedule does not exist. */
  async delete(name: string): Promise<void> {
    await this.#endpoint.send({ method: 'DELETE', path: this.#path(name) }).catch(ignoreNotFound);
  }

  async #change(name: string, action: 'pause' | 'resume' | 'fire'): Promise<Schedule> {
    const path = `${this.#path(name)}/${action}`;
    return scheduleOf(await this.#endpoint.send({ method: 'POST', path, atMostOnce: action === 'fire' }));
  }

  #path(name: string): string {
    return `${this.#topic}/schedules/${segment('name', name)}`;
  }
}

function scheduleOf(schedule: wire.Schedule): Schedule {
  return {
    name: schedule.name ?? '',
    type: schedule.job_type ?? '',
    cron: schedule.cron,
    zone: schedule.zone,
    everyMs: schedule.every_ms,
    skipIfOpen: schedule.skip_if_open ?? false,
    paused: schedule.paused ?? false,
    nextAt: dateOf(schedule.due_ms),
    lastFiredAt: dateOf(schedule.last_fired_ms),
    lastSkippedAt: dateOf(schedule.last_skipped_ms),
    lastJobId: schedule.last_job_id,
  };
}
