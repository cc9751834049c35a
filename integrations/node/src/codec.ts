// The encoding of payloads and results, which the Python and Spring libraries share.

import { isUtf8 } from 'node:buffer';
import { types } from 'node:util';
import { invalid } from './checks.js';
import { messageOf } from './errors.js';
import type * as wire from './wire.js';

const RESULT_BYTES_MAX = 65_536;
const REASON_LENGTH_MAX = 500;

/** The shortest result that the broker records as dropped. */
export const DROPPED_RESULT = ' '.repeat(RESULT_BYTES_MAX + 1);

export function encodePayload(value: unknown): { payload?: string; payload_base64?: string } {
  if (value instanceof ArrayBuffer) return encodePayload(new Uint8Array(value));
  return value instanceof Uint8Array
    ? { payload_base64: bufferOf(value).toString('base64') }
    : { payload: toJson('payload', value) };
}

/** A result as the broker stores it, or the reason why it cannot. */
export type Completion = { result?: string } | { result_dropped: string };

export function completionOf(value: unknown): Completion {
  try {
    return { result: encodeResult(value) };
  } catch (error) {
    return { result_dropped: messageOf(error).slice(0, REASON_LENGTH_MAX).toWellFormed() };
  }
}

function encodeResult(value: unknown): string | undefined {
  if (value instanceof ArrayBuffer) return encodeResult(new Uint8Array(value));
  if (value instanceof Uint8Array && !isUtf8(value)) throw new TypeError('A binary result must be valid UTF-8.');
  const text = value instanceof Uint8Array ? bufferOf(value).toString() : toJson('result', value);
  const bytes = text === undefined ? 0 : Buffer.byteLength(text);
  if (bytes > RESULT_BYTES_MAX) throw new RangeError(`result: ${bytes} bytes (expected: <= ${RESULT_BYTES_MAX})`);
  return text;
}

export function decodeText(text: string | undefined): unknown {
  if (!text) return undefined;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

export function decode(bytes: wire.Bytes | undefined): unknown {
  return bytes?.encoding === 'base64' ? rawBytes(bytes) : decodeText(bytes?.data);
}

export function rawBytes(bytes: wire.Bytes | undefined): Buffer {
  return Buffer.from(bytes?.data ?? '', bytes?.encoding);
}

function toJson(name: string, value: unknown): string | undefined {
  if (value === undefined || value === null) return undefined;
  const text: string | undefined = JSON.stringify(value);
  const lost = text === undefined ? { path: '', value } : findLost(value);
  if (lost) throw invalid(name + lost.path, lost.value, 'a value that JSON can represent');
  return text;
}

/** Finds what JSON.stringify turns into null or an empty object. The value has no cycle, because that has accepted it. */
function findLost(value: unknown, converts = true): { path: string; value: unknown } | undefined {
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : { path: '', value };
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return undefined;
  if (types.isDate(value)) return Number.isNaN(value.getTime()) ? { path: '', value } : undefined;
  if (converts && 'toJSON' in value && typeof value.toJSON === 'function') return findLost(value.toJSON(), false);
  const array = Array.isArray(value);
  if (!array && Object.getPrototypeOf(value) !== Object.prototype && isOpaque(value)) return { path: '', value };
  for (const key of array ? value.keys() : Object.keys(value)) {
    const lost = findLost((value as Record<string, unknown>)[key]);
    if (lost) return { path: (array ? `[${key}]` : `.${key}`) + lost.path, value: lost.value };
  }
  return undefined;
}

/** Built-in types such as Map, Promise and URLSearchParams have a tag, and keep their contents outside their properties. */
function isOpaque(value: object): boolean {
  if (types.isNativeError(value)) return true;
  const tagged = Object.prototype.toString.call(value) !== '[object Object]';
  return tagged && !types.isBoxedPrimitive(value) && !types.isTypedArray(value) && Object.keys(value).length === 0;
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
