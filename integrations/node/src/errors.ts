import { inspect } from 'node:util';
import { checkNumber, YEAR_MS } from './checks.js';
import type { StepId } from './types.js';

// An application can have several copies of this package, each with its own classes.
const PERMANENT = Symbol.for('gq-jobs.PermanentError');
const RETRY = Symbol.for('gq-jobs.RetryError');
const SNOOZE = Symbol.for('gq-jobs.Snooze');

/** A request failed, or a broker rejected it. */
export class GqError extends Error {
  override name = 'GqError';
  /** The broker's name for the error, such as `UNAUTHORIZED`, or one of this package's, such as `TLS_FAILED`. */
  readonly code: string;
  /** The HTTP status, if there was a response. */
  readonly status: number | undefined;
  /** Whether the same request may succeed later. */
  readonly retriable: boolean;
  /** Whether the request may have taken effect. */
  readonly outcomeUnknown: boolean;
  /** The pause that the broker requested before a retry, or 0. */
  readonly retryAfterMs: number;

  constructor(
    code: string,
    message: string,
    details: {
      status?: number;
      retriable?: boolean;
      outcomeUnknown?: boolean;
      retryAfterMs?: number;
      cause?: unknown;
    } = {},
  ) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.code = code;
    this.status = details.status;
    this.retriable = details.retriable ?? false;
    this.outcomeUnknown = details.outcomeUnknown ?? false;
    this.retryAfterMs = details.retryAfterMs ?? 0;
  }
}

/** Throw it from a handler to fail the job without a retry. */
export class PermanentError extends Error {
  override name = 'PermanentError';
}

/** Throw it from a handler to fail the attempt and choose the delay before the next one. */
export class RetryError extends Error {
  override name = 'RetryError';
  readonly delayMs: number;

  constructor(message: string, options: { delayMs: number; cause?: unknown }) {
    super(message, options);
    checkNumber('delayMs', options.delayMs, 0, YEAR_MS);
    this.delayMs = Math.ceil(options.delayMs);
  }
}

/** Throw it from a handler to run the job again after a delay, without using an attempt. */
export class Snooze extends Error {
  override name = 'Snooze';
  readonly delayMs: number;

  constructor(delayMs: number) {
    checkNumber('delayMs', delayMs, 0, YEAR_MS);
    super(`The job is snoozed for ${delayMs} ms.`);
    this.delayMs = Math.ceil(delayMs);
  }
}

/**
 * Unwinds a handler whose job must wait for a sleep, a signal or its children. It is no failure, and extends `Snooze` so
 * that middleware which lets a snooze pass does the same with it.
 */
export class JobWaiting extends Snooze {
  override name = 'JobWaiting';
  readonly step: StepId;

  /** @internal */
  constructor(step: StepId) {
    super(0);
    this.message = `The job waits for ${step.kind} '${step.name}'.`;
    this.step = step;
  }
}

Object.defineProperty(PermanentError.prototype, PERMANENT, { value: true });
Object.defineProperty(RetryError.prototype, RETRY, { value: true });
Object.defineProperty(Snooze.prototype, SNOOZE, { value: true });

/** An attempt, or the wait for a result, exceeded its timeout. */
export class TimeoutError extends Error {
  override name = 'TimeoutError';
}

/** The awaited job is dead. The message includes the cause of its last failure. */
export class JobFailedError extends Error {
  override name = 'JobFailedError';
}

/** The awaited job was cancelled, or a running job no longer belongs to its worker. */
export class JobCancelledError extends Error {
  override name = 'JobCancelledError';
}

/** The queue already knows a job with this key and id, but of another type. The new job was not enqueued. */
export class JobTypeConflictError extends Error {
  override name = 'JobTypeConflictError';

  constructor(
    readonly id: string,
    readonly type: string,
    readonly knownType: string,
  ) {
    super(
      `Job ${id} of type '${type}' was not enqueued, because a job of type '${knownType}' has that id. Use another id.`,
    );
  }
}

/** The awaited job has ended, but its result was not stored. */
export class ResultDroppedError extends Error {
  override name = 'ResultDroppedError';
}

/** @internal */
export function hasCode(error: unknown, ...codes: string[]): error is GqError {
  return error instanceof GqError && codes.includes(error.code);
}

/** @internal */
export function isOutage(error: unknown): error is GqError {
  return error instanceof GqError && error.retriable;
}

/** @internal Returns what a handler requests with this error. It never throws, whatever the handler threw. */
export function retryOf(error: unknown): { retry?: false; delay_ms?: number } {
  try {
    if (PERMANENT in Object(error)) return { retry: false };
    return RETRY in Object(error) ? { delay_ms: (error as RetryError).delayMs } : {};
  } catch {
    return {};
  }
}

/** @internal Returns the delay if the handler threw a `Snooze`. It never throws. */
export function snoozeOf(error: unknown): number | undefined {
  try {
    return SNOOZE in Object(error) ? (error as Snooze).delayMs : undefined;
  } catch {
    return undefined;
  }
}

/** @internal Makes a lookup of something that does not exist return undefined. */
export function ignoreNotFound(error: unknown): undefined {
  if (hasCode(error, 'UNKNOWN_RESOURCE', 'UNKNOWN_SCHEDULE', 'UNKNOWN_QUEUE', 'UNKNOWN_TOPIC')) return undefined;
  throw error;
}

/** @internal It never throws. */
export function messageOf(error: unknown): string {
  try {
    return error instanceof Error ? String(error.message) : inspect(error);
  } catch {
    return 'a value that cannot be described';
  }
}
