import { checkInteger, checkOptions } from './checks.js';
import type * as wire from './wire.js';

/** The settings of a queue, which its brokers store. A limit of 0 or '' is no limit. */
export interface QueueSettings {
  leaseMs: number;
  maxAttempts: number;
  /** The first backoff, which doubles with each failure up to `retryMaxMs`. */
  retryFirstMs: number;
  retryMaxMs: number;
  /** The delay after each failure, of which the last one repeats. Unless it is empty, it replaces the doubling. */
  backoffMs: readonly number[];
  /** The age at which a job that is not running dies. */
  holdMs: number;
  /** The number of jobs that all workers together may hold. */
  runningMax: number;
  /** Such as `100/s`, `5/m` or `2/h`. */
  rate: string;
  keyRunningMax: number;
  keyRate: string;
  paused: boolean;
}

const FIELDS = {
  leaseMs: 'lease_ms',
  maxAttempts: 'max_attempts',
  retryFirstMs: 'retry_first_ms',
  retryMaxMs: 'retry_max_ms',
  backoffMs: 'retry_ms',
  holdMs: 'hold_ms',
  runningMax: 'running_max',
  rate: 'rate',
  keyRunningMax: 'key_running_max',
  keyRate: 'key_rate',
  paused: 'paused',
} as const satisfies Record<keyof QueueSettings, keyof wire.QueueSettings>;
const NAMES = Object.keys(FIELDS) as (keyof QueueSettings)[];

/** @internal It checks what JSON would lose, such as NaN, and leaves the rest to the broker. */
export function encodeSettings(changes: Partial<QueueSettings>): wire.QueueSettings {
  checkOptions(changes, NAMES);
  for (const [name, value] of Object.entries(changes)) {
    for (const part of [value].flat()) if (typeof part === 'number') checkInteger(name, part, 0, 2 ** 53);
  }
  return Object.fromEntries(NAMES.map((name) => [FIELDS[name], changes[name]]));
}

/** @internal */
export function decodeSettings({ settings }: wire.Queue): QueueSettings {
  return Object.fromEntries(NAMES.map((name) => [name, settings[FIELDS[name]]])) as unknown as QueueSettings;
}
