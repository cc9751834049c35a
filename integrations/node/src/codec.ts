// The encoding of payloads, results and the values of steps, which the Python and Spring libraries share.

import { isUtf8 } from 'node:buffer';
import { types } from 'node:util';
import { invalid } from './checks.js';
import type { Encoder } from './encoder.js';
import { messageOf, PermanentError } from './errors.js';
import { isThenable, parse, stringify } from './json.js';
import type * as wire from './wire.js';
import { VALUE_BYTES_MAX } from './workflow/limits.js';

export const RESULT_BYTES_MAX = 65_536;
const REASON_LENGTH_MAX = 500;
const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** A result as the broker stores it, which is JSON unless it has a format, or the reason why it cannot. */
export type Completion = { result?: string; result_format?: 'text' } | { result_dropped: string };

export function encodePayload(value: unknown, encoder?: Encoder): { payload?: string; payload_base64?: string } {
  const bytes = bytesOf(value);
  return bytes ? { payload_base64: bytes.toString('base64') } : { payload: toJson('payload', value, encoder) };
}

export function completionOf(value: unknown, encoder?: Encoder): Completion {
  try {
    const bytes = bytesOf(value);
    if (bytes && !isUtf8(bytes)) throw invalid('result', value, 'bytes that are valid UTF-8');
    const result = bytes ? bytes.toString() : toJson('result', value, encoder);
    const size = result === undefined ? 0 : Buffer.byteLength(result);
    if (size > RESULT_BYTES_MAX) throw new RangeError(`result: ${size} bytes (expected: <= ${RESULT_BYTES_MAX})`);
    // Brokers store no binary results, and without the mark, the bytes of 42 would be read as a number.
    return bytes ? { result, result_format: 'text' } : { result };
  } catch (error) {
    return { result_dropped: (messageOf(error) || 'the encoder failed').slice(0, REASON_LENGTH_MAX).toWellFormed() };
  }
}

/** Encodes the value of a step or signal like a result, but keeps null, and throws instead of dropping the value. */
export function encodeValue(value: unknown, encoder?: Encoder): string | undefined {
  const bytes = bytesOf(value);
  if (bytes && !isUtf8(bytes)) throw invalid('value', value, 'bytes that are valid UTF-8');
  const json =
    value === null ? (encoder?.stringify(null) ?? 'null') : toJson('value', bytes?.toString() ?? value, encoder);
  const size = Buffer.byteLength(json ?? '');
  if (size > VALUE_BYTES_MAX) throw new RangeError(`value: ${size} bytes (expected: <= ${VALUE_BYTES_MAX})`);
  return json;
}

export function decodeValue({ value, value_format }: wire.Step, encoder?: Encoder): unknown {
  return value_format === 'text' ? (value ?? '') : decodeText(value, encoder);
}

/** Reads text without a mark, which is JSON if it can be. */
export function decodeText(text: string | undefined, encoder?: Encoder): unknown {
  if (!text) return undefined;
  let value: unknown;
  try {
    value = parse(text);
  } catch {
    return text;
  }
  return encoder ? parseWith(encoder, text) : value;
}

export function decodeResult(stored: Pick<wire.Job, 'result' | 'result_format'>, encoder?: Encoder): unknown {
  return stored.result_format === 'text' ? stored.result : decodeText(stored.result, encoder);
}

/** @param format the job's mark, of which an unknown one counts as none */
export function decode(bytes: wire.Bytes | undefined, format: string | undefined, encoder?: Encoder): unknown {
  if (format === 'bytes') return rawBytes(bytes);
  if (format !== 'text' && format !== 'json') {
    return bytes?.encoding === 'base64' ? rawBytes(bytes) : decodeText(bytes?.data, encoder);
  }
  try {
    const text = bytes?.encoding === 'base64' ? UTF8.decode(rawBytes(bytes)) : (bytes?.data ?? '');
    if (format === 'text') return text;
    if (!text) return undefined;
    return encoder ? parseWith(encoder, text) : parse(text);
  } catch (cause) {
    throw new PermanentError(`The payload is marked as ${format}, but cannot be decoded: ${messageOf(cause)}`);
  }
}

/** Makes a property that could not be decoded throw, so that the rest of its object stays usable. */
export function failWhenRead(target: object, name: string, error: unknown): void {
  Object.defineProperty(target, name, {
    enumerable: false,
    get() {
      throw error;
    },
  });
}

export function rawBytes(bytes: wire.Bytes | undefined): Buffer {
  return Buffer.from(bytes?.data ?? '', bytes?.encoding);
}

/** An encoder is never given undefined. superjson returns it for JSON that another client has written without it. */
function parseWith(encoder: Encoder, text: string): unknown {
  const value = encoder.parse(text);
  return value === undefined ? parse(text) : value;
}

function toJson(name: string, value: unknown, encoder: Encoder | undefined): string | undefined {
  if (value === undefined || value === null) return undefined;
  if (!encoder) return stringify(name, value);
  // An encoder need not know that JSON.stringify turns a forgotten await into an empty object.
  if (isThenable(value)) throw invalid(name, value, 'a value that has been awaited');
  const text = encoder.stringify(value);
  try {
    JSON.parse(typeof text === 'string' ? text : '');
  } catch {
    throw invalid(`the encoder's text for the ${name}`, text, 'JSON');
  }
  return text;
}

/** These tests also recognize a value of another realm, such as a test runner's sandbox. */
function bytesOf(value: unknown): Buffer | undefined {
  if (typeof value !== 'object') return undefined;
  if (types.isUint8Array(value)) return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  return types.isArrayBuffer(value) ? Buffer.from(value) : undefined;
}
