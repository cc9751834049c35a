import { indentJson } from '../lib/json.js';
import { octets } from './bytes.js';

const PREFIX_BYTES = 5;
const LONG_BYTES = 8;
// Registries count from 1, and Confluent Cloud from 100001. A higher number is more likely the start of other data.
const ID_MAX = 2 ** 24 - 1;

/**
 * Reads the prefix of a schema registry's serializer: a zero byte and a big-endian id of four bytes. Other data can
 * start in the same way, so the id is only a guess unless JSON follows.
 * @param {Api['Bytes'] | undefined} value
 * @returns {{ id: number, json: string | undefined } | undefined}
 */
export function schemaOf(value) {
  if (!value?.data.startsWith(value.encoding === 'utf8' ? '\0' : 'A')) return undefined;
  const data = octets(value);
  if (data.length < PREFIX_BYTES || data[0] !== 0) return undefined;
  const id = new DataView(data.buffer).getUint32(1);
  if (id === 0 || id > ID_MAX) return undefined;
  const json = jsonIn(data.subarray(PREFIX_BYTES));
  // Longs from 2^24 to 2^48, such as timestamps, have the same prefix.
  if (!json && value.size === LONG_BYTES) return undefined;
  return { id, json };
}

/** @param {Uint8Array} data */
function jsonIn(data) {
  try {
    const text = new TextDecoder('utf-8', { fatal: true }).decode(data);
    return indentJson(text) && text;
  } catch {
    return undefined;
  }
}
