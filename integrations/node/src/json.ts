// JSON that does not change a value silently.

import { randomUUID } from 'node:crypto';
import { types } from 'node:util';
import { invalid } from './checks.js';

const DEPTH_MAX = 1_000;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
/** Stands before the digits of a large number while it passes through the built-in functions as a string. */
const DIGITS = randomUUID();
const QUOTED_DIGITS = new RegExp(`"${DIGITS}([^"]+)"`, 'g');

/** Like JSON.parse, but returns an integer beyond 2^53 as a bigint. */
export function parse(text: string): unknown {
  const value = JSON.parse(text);
  if (!/(?<![\d."])\d{16}/.test(text)) return value;
  const quoted = text.replace(STRING_OR_NUMBER, (token) =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${DIGITS}${token}"` : token,
  );
  if (quoted.length === text.length) return value;
  return JSON.parse(quoted, (_, part) =>
    typeof part === 'string' && part.startsWith(DIGITS) ? BigInt(part.slice(DIGITS.length)) : part,
  );
}

/** Like JSON.stringify, but throws if a part of the value would be lost, and writes what `parse` returns. */
export function stringify(name: string, value: unknown): string {
  const survey = new Survey(name);
  const lost = survey.findLost(value, 0);
  if (lost) throw invalid(name + lost.path, lost.value, 'a value that JSON can represent');
  const text: string | undefined = survey.large
    ? JSON.stringify(value, quoteLarge).replace(QUOTED_DIGITS, '$1')
    : JSON.stringify(value);
  if (text === undefined) throw invalid(name, value, 'a value that JSON can represent');
  return text;
}

/** Also recognizes the promises of libraries and the lazy queries of ORMs, whose properties JSON would accept. */
export function isThenable(value: unknown): boolean {
  return typeof (value as PromiseLike<unknown>).then === 'function';
}

/** The exponent keeps a large number from being read as an exact integer. */
function quoteLarge(_: string, value: unknown): unknown {
  if (typeof value === 'bigint') return DIGITS + value;
  return typeof value === 'number' && isLarge(value) ? DIGITS + value.toExponential() : value;
}

function isLarge(value: number): boolean {
  return Math.abs(value) > Number.MAX_SAFE_INTEGER;
}

class Survey {
  /** Whether the value has a number beyond 2^53. */
  large = false;
  readonly #name: string;

  constructor(name: string) {
    this.#name = name;
  }

  /** Finds what JSON.stringify would omit, empty or turn into another type. */
  findLost(value: unknown, depth: number, converts = true): { path: string; value: unknown } | undefined {
    if (typeof value === 'string' || typeof value === 'boolean' || value === undefined || value === null) return;
    if (typeof value === 'number') {
      this.large ||= isLarge(value);
      return Number.isFinite(value) ? undefined : { path: '', value };
    }
    if (isThenable(value)) return { path: '', value };
    const { toJSON } = value as { toJSON?: unknown };
    if (converts && typeof toJSON === 'function' && !Buffer.isBuffer(value)) {
      if (types.isDate(value)) return Number.isNaN(value.getTime()) ? { path: '', value } : undefined;
      return this.findLost(toJSON.call(value, ''), depth, false);
    }
    // A smaller bigint would arrive as a number.
    if (typeof value === 'bigint' && isLarge(Number(value))) {
      this.large = true;
      return undefined;
    }
    if (typeof value !== 'object') return { path: '', value };
    return Buffer.isBuffer(value) ? undefined : this.#findLostPart(value, depth + 1);
  }

  #findLostPart(value: object, depth: number): { path: string; value: unknown } | undefined {
    if (depth > DEPTH_MAX) throw new TypeError(`${this.#name}: contains itself, or has more than ${DEPTH_MAX} levels`);
    const array = Array.isArray(value);
    const instance = !array && Object.getPrototypeOf(value) !== Object.prototype && classesOf(value).length > 0;
    if (instance && isOpaque(value)) return { path: '', value };
    for (const key of array ? value.keys() : Object.keys(value)) {
      const part = (value as Record<string, unknown>)[key];
      // An instance's function is a method, not data.
      const lost = instance && typeof part === 'function' ? undefined : this.findLost(part, depth);
      if (lost) return { path: (array ? `[${key}]` : `.${key}`) + lost.path, value: lost.value };
    }
    return undefined;
  }
}

/** Whether an instance keeps its contents outside the properties that JSON has. */
function isOpaque(value: object): boolean {
  if (types.isBoxedPrimitive(value)) return false;
  const builtIns = [types.isNativeError, types.isMap, types.isSet, types.isPromise, types.isArrayBufferView];
  if (builtIns.some((isBuiltIn) => isBuiltIn(value))) return true;
  if (Object.values(value).some((part) => typeof part !== 'function')) return false;
  // Private fields cannot be listed, so a class without public data is suspect as soon as it has any member.
  const hasMembers = (prototype: object) =>
    Reflect.ownKeys(prototype).some((key) => key !== 'constructor') || /#[\w$]/.test(String(prototype.constructor));
  return Reflect.ownKeys(value).length > 0 || classesOf(value).some(hasMembers);
}

/** Omits the last prototype, which is Object's in whichever realm the value was created. */
function classesOf(value: object): object[] {
  const prototype: object | null = Object.getPrototypeOf(value);
  return prototype && Object.getPrototypeOf(prototype) ? [prototype, ...classesOf(prototype)] : [];
}
