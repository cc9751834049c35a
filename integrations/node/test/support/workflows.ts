// Workflows that the tests run in the worker's thread, in child processes and in threads.

import { appendFileSync, existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Handlers, PermanentError, type WorkflowJob } from 'gq-jobs';

const HOUR_MS = 3_600_000;

/** Adds a line to the file that the payload names, by which a test in any process sees what has run. */
function note<Value extends string>({ payload }: WorkflowJob<string>, line: Value): Value {
  appendFileSync(payload, `${line}\n`);
  return line;
}

/** Holds a step until the test creates a file. */
async function untilReleased({ payload }: WorkflowJob<string>): Promise<void> {
  while (!existsSync(`${payload}.end`)) await sleep(10);
}

export default {
  square: ({ payload }) => (payload < 0 ? Promise.reject(new PermanentError('negative')) : payload ** 2),

  async publish(job) {
    const { step, checkpoint, setCheckpoint, children, waitFor } = job;
    const numbers = await step('list', () => note(job, 'list') && [2, -1, 3]);
    await setCheckpoint('runs', checkpoint('runs', 0) + 1);
    await job.sleep('pause', 200);
    const squares = await children(
      'squares',
      numbers.map((payload, index) => ({ type: 'square', payload, key: index === 0 ? 'first' : undefined })),
    );
    const results = await Promise.all(squares.jobs.map((child) => child.result().catch((error) => error.name)));
    const conflict = await squares.jobs[0]?.cancel().catch((error) => error.code);
    const approval = await waitFor('approval', { timeoutMs: HOUR_MS });
    await step('release', () => note(job, 'release'));
    return { results, dead: squares.dead, conflict, approval, runs: checkpoint('runs') };
  },

  /** None of these promises has a handler when the job parks. */
  async careless(job) {
    void job.sleep('forgotten', 200);
    void job.sleep('derived', 200).then(() => {});
    void (async () => job.sleep('helper', 200))();
    return 'done';
  },

  async slowBesideWait(job) {
    const waiting = job.waitFor('go', { timeoutMs: HOUR_MS });
    const slow = job.step('slow', () => waiting.catch(() => sleep(50)).then(() => note(job, 'slow')));
    return Promise.all([slow, waiting]);
  },

  async swallows(job) {
    await job.sleep('nap', 200).catch(() => {});
    return job.step('after', () => note(job, 'after')).catch(() => 'swallowed');
  },

  async repeats(job) {
    for (const _ of [1, 2]) await job.step('same', () => 1).catch(() => {});
    return job.step('after', () => note(job, 'after')).catch(() => 'swallowed');
  },

  async attempts(job) {
    if (job.attempt === 1) throw new Error('busy');
    const before = job.attempt;
    await job.step('new', () => {});
    return [before, job.attempt];
  },

  async held(job) {
    await job.step('first', () => note(job, 'first'));
    await job.step('held', () => note(job, 'held') && untilReleased(job)).catch((error) => note(job, error.name));
    await job.step('last', () => note(job, 'last'));
  },

  /** Leaves a rejection of its own unhandled, after a wait. */
  async rejects(job) {
    await job.sleep('nap', 200);
    void Promise.reject(new RangeError('forgotten'));
    await new Promise(() => {});
  },
} satisfies Handlers;
