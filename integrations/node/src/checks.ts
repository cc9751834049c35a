import { inspect } from 'node:util';

export const YEAR_MS = 365 * 86_400_000;
/** Node.js fires a timer with a longer delay immediately. */
export const TIMER_MS_MAX = 2 ** 31 - 1;

export function invalid(name: string, value: unknown, expected: string): TypeError {
  const shown = inspect(value, { depth: 0, maxStringLength: 100, maxArrayLength: 5, breakLength: Infinity });
  return new TypeError(`${name}: ${shown} (expected: ${expected})`);
}

export function checkNumber(name: string, value: number, min: number, max: number): void {
  if (typeof value !== 'number' || !(value >= min && value <= max)) throw invalid(name, value, `${min} to ${max}`);
}

/** Accepts undefined, which stands for a default. */
export function checkInteger(name: string, value: number | undefined, min: number, max: number): void {
  if (value !== undefined && !(Number.isInteger(value) && value >= min && value <= max)) {
    throw invalid(name, value, `an integer from ${min} to ${max}`);
  }
}

/** Rejects text that UTF-8 cannot represent, because two such names would be stored as the same one. */
export function checkName(name: string, value: string): string {
  if (typeof value !== 'string' || value === '' || !value.isWellFormed()) {
    throw invalid(name, value, 'a string of Unicode characters that is not empty');
  }
  return value;
}

/** Encodes a user's text as one segment of a path. */
export function segment(name: string, text: string): string {
  return encodeURIComponent(checkName(name, text));
}

/** Rejects a misspelled option, or one of another library, which would otherwise have no effect. */
export function checkOptions<Options extends object>(options: Options, known: readonly (keyof Options)[]): void {
  for (const name in options) {
    if (!known.includes(name)) throw invalid('option', name, `one of ${known.join(', ')}`);
  }
}
