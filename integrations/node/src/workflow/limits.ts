// The limits of a job's steps, which are those of the brokers.

import { invalid } from '../checks.js';

export const VALUE_BYTES_MAX = 65_536;
export const STEPS_MAX = 1_000;
export const JOB_BYTES_MAX = 1 << 20;
export const WAIT_MS_MAX = 366 * 86_400_000;
const NAME_LENGTH_MAX = 255;

export function checkStepName(name: string): void {
  if (typeof name !== 'string' || name === '' || name.length > NAME_LENGTH_MAX || /[\p{Cc}\p{Cs}]/u.test(name)) {
    throw invalid('name', name, `1 to ${NAME_LENGTH_MAX} printable characters`);
  }
}
