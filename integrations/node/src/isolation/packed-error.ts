import { inspect } from 'node:util';
import {
  GqError,
  JobCancelledError,
  JobWaiting,
  PermanentError,
  RetryError,
  retryOf,
  Snooze,
  snoozeOf,
  TimeoutError,
} from '../errors.js';
import type { StepId } from '../types.js';
import { CHAIN_MAX, innerOf, isError, typeOf } from '../worker/cause.js';

/** What crosses to another process or thread of a thrown value. */
export interface PackedError {
  name: string;
  message: string;
  stack?: string;
  cause?: PackedError;
  retry?: false;
  delay_ms?: number;
  snoozeMs?: number;
  waitsFor?: StepId;
  request?: Pick<GqError, 'code' | 'status' | 'retriable' | 'outcomeUnknown' | 'retryAfterMs'>;
}

const LENGTH_MAX = 16_000;

/** Never throws. */
export function pack(thrown: unknown, depth = 1): PackedError {
  try {
    if (!isError(thrown)) {
      const message = typeof thrown === 'string' ? thrown : inspect(thrown, { depth: 0 });
      return { name: 'Error', message: message.slice(0, LENGTH_MAX) };
    }
    const inner = depth < CHAIN_MAX ? innerOf(thrown) : undefined;
    const stack = String(thrown.stack);
    return {
      name: String(typeOf(thrown)),
      message: String(thrown.message).slice(0, LENGTH_MAX),
      stack: stack.slice(-LENGTH_MAX), // the frames follow the message
      cause: inner === undefined ? undefined : pack(inner, depth + 1),
      snoozeMs: snoozeOf(thrown),
      waitsFor: thrown instanceof JobWaiting ? thrown.step : undefined,
      request: thrown instanceof GqError ? requestOf(thrown) : undefined,
      ...retryOf(thrown),
    };
  } catch {
    return { name: 'Error', message: 'The handler threw a value that cannot be described.' };
  }
}

function requestOf({ code, status, retriable, outcomeUnknown, retryAfterMs }: GqError): PackedError['request'] {
  return { code, status, retriable, outcomeUnknown, retryAfterMs };
}

/** Returns an error with the same description and the same effect on the job. */
export function unpack(packed: PackedError): Error {
  const { name, message, stack = `${name}: ${message}`, cause } = packed;
  return Object.assign(create(packed), { name, message, stack }, cause && { cause: unpack(cause) });
}

function create({ name, retry, delay_ms, snoozeMs, waitsFor, request }: PackedError): Error {
  if (waitsFor) return new JobWaiting(waitsFor);
  if (request) return new GqError(request.code, '', request);
  if (snoozeMs !== undefined) return new Snooze(snoozeMs);
  if (delay_ms !== undefined) return new RetryError('', { delayMs: delay_ms });
  if (retry === false) return new PermanentError();
  if (name === 'TimeoutError') return new TimeoutError();
  return name === 'JobCancelledError' ? new JobCancelledError() : new Error();
}
