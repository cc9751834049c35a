// The messages between a worker and its children. The key `gq` tells them from those that the application's code sends.

import type { Completion } from '../codec.js';
import type { HandleRequest } from '../job-handle.js';
import type { EncodedJob } from '../new-job.js';
import type * as wire from '../wire.js';
import type { PackedError } from './packed-error.js';

/** What a workflow needs the worker to do: save a step, enqueue children, or send the request of a child's handle. */
export type Call = { step: wire.NewStep } | { children: EncodedJob[] } | { request: HandleRequest };

export interface Reply {
  id: number;
  value?: unknown;
  error?: PackedError;
}

export type ToChild =
  | { gq: 'run'; queue: string; encodes: boolean; item: wire.Lease }
  | { gq: 'abort'; reason: PackedError }
  | ({ gq: 'reply' } & Reply)
  | { gq: 'exit' };

export type FromChild =
  | { gq: 'ready'; types: readonly string[]; encodes: boolean }
  | { gq: 'log'; message: string }
  | { gq: 'started' }
  | { gq: 'progress'; progress: string }
  | { gq: 'call'; id: number; call: Call }
  | { gq: 'returned'; completion: Completion }
  /** If the error has halted the workflow, the worker's middleware cannot change the outcome either. */
  | { gq: 'threw'; error: PackedError; halted: boolean }
  | { gq: 'crashing'; error: PackedError };

/** A property of `globalThis` in a child, which every copy of the package recognizes. */
export const IN_CHILD = Symbol.for('gq-jobs.child');
