import type { Attempt } from './attempt.js';

/** Calls the handlers, in this thread or elsewhere. */
export interface Executor {
  /** The job types that have a handler. They are known once the capacity is positive. */
  readonly types: readonly string[];
  /** The number of attempts that can run now, including those that do. */
  readonly capacity: number;
  /** Whether it stops the handler of an aborted attempt. */
  readonly kills: boolean;
  /** Calls `changed` when the capacity grows, and `failed` if the handlers cannot be loaded at all. */
  open(listener: { changed(): void; failed(error: Error): void }): void;
  /** Returns or throws what the handler does. */
  run(attempt: Attempt): unknown;
  close(): Promise<void>;
}
