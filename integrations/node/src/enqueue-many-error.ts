import type { EnqueuedJob } from './job-handle.js';

/** Some jobs of `enqueueMany` were not acknowledged. The others are stored. */
export class EnqueueManyError extends Error {
  override name = 'EnqueueManyError';

  /** @param outcomes a handle or an error for each job, in order */
  constructor(readonly outcomes: (EnqueuedJob | Error)[]) {
    const first = outcomes.findIndex((outcome) => outcome instanceof Error);
    const failed = outcomes.filter((outcome) => outcome instanceof Error);
    super(`${failed.length} of ${outcomes.length} jobs failed to enqueue. Job ${first}: ${failed[0]?.message}`);
    Object.defineProperty(this, 'outcomes', { enumerable: false }); // a log should not print thousands of handles
  }
}
