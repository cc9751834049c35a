// The messages between a worker and its children. The key `gq` tells them from those that the application's code sends.

import type { Completion } from '../codec.js';
import type * as wire from '../wire.js';
import type { PackedError } from './packed-error.js';

export type ToChild =
  | { gq: 'run'; queue: string; encodes: boolean; item: wire.Lease }
  | { gq: 'abort'; reason: PackedError }
  | { gq: 'exit' };

export type FromChild =
  | { gq: 'ready'; types: readonly string[]; encodes: boolean }
  | { gq: 'log'; message: string }
  | { gq: 'started' }
  | { gq: 'progress'; progress: string }
  | { gq: 'returned'; completion: Completion }
  | { gq: 'threw'; error: PackedError }
  | { gq: 'crashing'; error: PackedError };

/** A property of `globalThis` in a child, which every copy of the package recognizes. */
export const IN_CHILD = Symbol.for('gq-jobs.child');
