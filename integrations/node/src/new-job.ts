import { checkInteger, checkName, checkOptions, invalid, YEAR_MS } from './checks.js';
import { encodePayload } from './codec.js';
import type { Encoder } from './encoder.js';
import type { AnyJobs, JobType, PayloadOf } from './types.js';

/** The options of every job, including a schedule's and a batch's completion job. */
export interface JobOptions {
  /** 0 to 9. Higher priorities start first. */
  priority?: number;
  /** The time after which an attempt fails. */
  timeoutMs?: number;
  /** Includes the first attempt. The default is the queue's setting. */
  maxAttempts?: number;
  /** The delay after each failure, of which the last one repeats. Up to 20. The default is the queue's backoff. */
  backoffMs?: number | readonly number[];
  /** The job is dead if an attempt would start later than this after it became due. */
  ttlMs?: number;
  /** Capabilities that a worker needs. */
  tags?: readonly string[];
  /** Up to 100, such as `traceparent`. Names must not start with `gq-`. */
  headers?: Record<string, string>;
  /** The batch that counts the job. */
  batch?: string;
}

export interface EnqueueOptions extends JobOptions {
  /** Enqueueing a known key and id again has no effect. The default is a random id. */
  id?: string;
  /** Groups jobs for partitioning and per-key limits. The default is the id. */
  key?: string;
  delayMs?: number;
  /** The earliest start. It excludes `delayMs`. */
  runAt?: Date;
  /** Replaces a cancelled job with the same key and id. */
  replace?: boolean;
  /**
   * Supersedes the job with the same key and type that has not started, and waits this long for a newer one. It needs `key`,
   * and excludes `delayMs` and `runAt`.
   */
  debounceMs?: number;
  /** Ends that wait at the latest this long after the first job of the series. */
  debounceMaxMs?: number;
}

/** A job's type and payload, with options. */
export type NewJob<Jobs = AnyJobs, Options = EnqueueOptions> = {
  [Type in JobType<Jobs>]: Options & { type: Type } & (undefined extends PayloadOf<Jobs, Type>
      ? { payload?: PayloadOf<Jobs, Type> }
      : { payload: PayloadOf<Jobs, Type> });
}[JobType<Jobs>];

/** @internal */
export const JOB_OPTIONS = [
  'priority',
  'timeoutMs',
  'maxAttempts',
  'backoffMs',
  'ttlMs',
  'tags',
  'headers',
  'batch',
] as const;
/** @internal */
export const ENQUEUE_OPTIONS = [
  ...JOB_OPTIONS,
  'id',
  'key',
  'delayMs',
  'runAt',
  'replace',
  'debounceMs',
  'debounceMaxMs',
] as const;

/** @internal Returns the REST API's form. It checks what JSON would lose, such as NaN, and leaves the rest to the broker. */
export function encodeJob(
  type: string,
  payload: unknown,
  options: EnqueueOptions,
  known: readonly (keyof EnqueueOptions)[],
  encoder: Encoder | undefined,
) {
  checkOptions(options, known);
  if (typeof type !== 'string') throw invalid('type', type, 'a string');
  if (options.id !== undefined) checkName('id', options.id);
  if (options.key !== undefined) checkName('key', options.key);
  checkInteger('priority', options.priority, 0, 9);
  checkInteger('timeoutMs', options.timeoutMs, 0, YEAR_MS);
  checkInteger('delayMs', options.delayMs, 0, YEAR_MS);
  checkInteger('maxAttempts', options.maxAttempts, 1, 2 ** 31 - 1);
  checkInteger('ttlMs', options.ttlMs, 1, YEAR_MS);
  checkDebounce(options);
  const { runAt, headers } = options;
  if (headers && Symbol.iterator in Object(headers)) throw invalid('headers', headers, 'a plain object');
  if (runAt !== undefined && !(runAt instanceof Date && runAt.getTime() >= 0)) throw invalid('runAt', runAt, 'a Date');
  return {
    id: options.id,
    key: options.key,
    type,
    priority: options.priority,
    timeout_ms: options.timeoutMs,
    delay_ms: options.delayMs,
    run_at_ms: runAt?.getTime(),
    max_attempts: options.maxAttempts,
    backoff_ms: delaysOf(options.backoffMs),
    ttl_ms: options.ttlMs,
    tags: options.tags,
    headers,
    batch: options.batch,
    replace: options.replace,
    debounce_ms: options.debounceMs,
    debounce_max_ms: options.debounceMaxMs,
    ...encodePayload(payload, encoder),
  };
}

function checkDebounce({ debounceMs, debounceMaxMs, key, delayMs, runAt }: EnqueueOptions): void {
  if (debounceMs === undefined) {
    if (debounceMaxMs !== undefined) throw invalid('debounceMs', debounceMs, 'a time, because debounceMaxMs is set');
    return;
  }
  checkInteger('debounceMs', debounceMs, 0, YEAR_MS);
  checkInteger('debounceMaxMs', debounceMaxMs, debounceMs, YEAR_MS);
  if (key === undefined) throw invalid('key', key, 'a key, because debounceMs is set');
  if (delayMs !== undefined) throw invalid('delayMs', delayMs, 'none, because debounceMs is set');
  if (runAt !== undefined) throw invalid('runAt', runAt, 'none, because debounceMs is set');
}

function delaysOf(backoffMs: JobOptions['backoffMs']): number[] | undefined {
  if (backoffMs === undefined) return undefined;
  const delays = [backoffMs].flat();
  if (delays.length === 0 || delays.length > 20) throw invalid('backoffMs', backoffMs, '1 to 20 delays');
  for (const delay of delays) checkInteger('backoffMs', delay ?? Number.NaN, 0, YEAR_MS);
  return delays;
}

/** @internal */
export type EncodedJob = ReturnType<typeof encodeJob>;
