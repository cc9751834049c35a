import { inspect, types } from 'node:util';

const LENGTH_MAX = 4_000;
export const CHAIN_MAX = 4;
const SEPARATOR = '\nCaused by: ';

/**
 * Describes a failure as `ErrorType: message` and a stack trace, followed by its causes. It omits an error's other
 * properties, in which HTTP and database clients keep credentials.
 */
export function causeOf(thrown: unknown): string {
  try {
    const chain = [thrown];
    for (let next = innerOf(thrown); next !== undefined && !chain.includes(next); next = innerOf(next)) {
      if (chain.push(next) === CHAIN_MAX) break;
    }
    const share = Math.floor(LENGTH_MAX / chain.length) - SEPARATOR.length;
    return chain
      .map((error) => describe(error, share))
      .join(SEPARATOR)
      .toWellFormed();
  } catch {
    return 'Error: The handler threw a value that cannot be described.';
  }
}

/** The second test recognizes an error of another realm, such as a test runner's sandbox. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || types.isNativeError(value);
}

export function innerOf(error: unknown): unknown {
  return isError(error) ? (error.cause ?? (error instanceof AggregateError ? error.errors[0] : undefined)) : undefined;
}

export function typeOf(error: Error): string {
  return error.name === 'Error' ? error.constructor.name || 'Error' : error.name;
}

/** The innermost frames come first in a stack, so they survive the cut. */
function describe(error: unknown, lengthMax: number): string {
  if (!isError(error)) {
    return shorten(oneLine(`Error: ${typeof error === 'string' ? error : inspect(error, { depth: 0 })}`), lengthMax);
  }
  const frames = String(error.stack)
    .split('\n')
    .filter((line) => /^\s+at /.test(line));
  const headline = oneLine(
    shorten(`${typeOf(error)}: ${error.message}`, Math.max(lengthMax >> 1, lengthMax - frames.join('\n').length - 1)),
  );
  return shorten([headline, ...frames].join('\n'), lengthMax);
}

function oneLine(text: string): string {
  return text.replace(/[\r\n]+/g, ' ');
}

function shorten(text: string, lengthMax: number): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 3)}...`;
}
