// Handlers for child processes and threads.

import { execSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, writeFileSync } from 'node:fs';
import { threadId } from 'node:worker_threads';
import { type Handlers, type Middleware, PermanentError, RetryError, Snooze } from 'gq-jobs';

const where = `${process.pid}/${threadId}`;
const block = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

class MailError extends Error {}

export const middleware: Middleware[] = [(job, next) => (job.type === 'wrapped' ? where : next())];

export { encoder } from './encoder.js';

export default {
  where: () => where,
  wrapped() {},
  fields: ({ id, key, queue, attempt, headers, payload }) => ({ id, key, queue, attempt, headers, payload }),
  double: ({ payload }) => new Set([...payload].map((each) => 2 * each)),
  echoes: ({ payload }) => payload,
  map: () => new Map(),
  throws({ payload }) {
    if (payload === 'permanent') throw new PermanentError('no');
    if (payload === 'retry') throw new RetryError('later', { delayMs: 3_600_000 });
    if (payload === 'snooze') throw new Snooze(3_600_000);
    throw new MailError('bounced', { cause: new RangeError('no route') });
  },
  /** Blocks until a file exists, and appends a line to another one all the while. */
  compute({ payload, progress, attempt }) {
    progress(where);
    while (!existsSync(`${payload}.end`)) {
      appendFileSync(payload, `${attempt}\n`);
      block(10);
    }
    return where;
  },
  async cleansUp({ payload, signal }) {
    await once(signal, 'abort');
    writeFileSync(payload, signal.reason.name);
  },
  spawns({ progress }) {
    progress([process.pid, spawn('sleep', ['120'], { stdio: 'ignore' }).pid]);
    block(120_000);
  },
  native: ({ payload }) => void execSync(`for n in $(seq 1200); do [ -e ${payload}.end ] || sleep 0.1; done`),
  crash({ payload }) {
    if (payload === 'exit') process.exit(3);
    if (payload === 'kill') process.kill(process.pid, 'SIGKILL');
    return new Promise(() => setImmediate(() => JSON.parse('{')));
  },
  /** Leaves the child unable to start its next job. */
  leaves({ payload }) {
    setImmediate(() => {
      while (!existsSync(`${payload}.end`)) block(10);
      process.exit(4);
    });
  },
} satisfies Handlers;
