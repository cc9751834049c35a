// The encoding of payloads and results, which the Python and Spring libraries share.

import { isUtf8 } from 'node:buffer';
import { invalid } from './checks.js';
import type * as wire from './wire.js';

const RESULT_BYTES_MAX = 65_536;

/** The shortest result that the broker records as dropped. */
export const DROPPED_RESULT = ' '.repeat(RESULT_BYTES_MAX + 1);

export function encodePayload(value: unknown): { payload?: string; payload_base64?: string } {
  if (value instanceof ArrayBuffer) return encodePayload(new Uint8Array(value));
  return value instanceof Uint8Array
    ? { payload_base64: bufferOf(value).toString('base64') }
    : { payload: toJson('payload', value) };
}

/** Throws if the broker could not store the value. */
export function encodeResult(value: unknown): string | undefined {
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
  // JSON.stringify would turn these into an empty object.
  const text: string | undefined = value instanceof Map || value instanceof Set ? undefined : JSON.stringify(value);
  if (text === undefined) throw invalid(name, value, 'a value that JSON can represent');
  return text;
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
