// A worker process for the tests that send signals.

import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue } from 'gq-jobs';
import { onExit } from 'signal-exit';

const { listens, module, host, others = [], ...options } = JSON.parse(String(process.argv[3]));
if (listens) createServer().listen(0, '127.0.0.1');

const worker = Queue.work(
  [process.argv[2], ...others].map((name) => new Queue(name)),
  module ?? {
    async double({ id, payload }) {
      console.log(`started ${id}`);
      await sleep(20);
      return 2 * payload;
    },
    async untilFile({ id, payload }) {
      console.log(`started ${id}`);
      while (!existsSync(payload)) await sleep(20);
      return 'finished';
    },
    async order({ id, payload, step, children, waitFor, sleep: pause }) {
      const ran = (name: string) => {
        console.log(`ran ${id} ${name}`);
        return randomUUID();
      };
      const values = [await step('reserve', () => ran('reserve'))];
      await step('pay', async () => {
        ran('pay');
        while (!existsSync(payload)) await sleep(20);
      });
      await pause('settle', 500);
      const parts = await children(
        'parts',
        [1, 2, 3].map((n) => ({ type: 'double', payload: n })),
      );
      const approval = await waitFor('approval', { timeoutMs: 3_600_000 });
      values.push(await step('ship', () => ran('ship')));
      return { values, parts: await Promise.all(parts.jobs.map((part) => part.result())), approval };
    },
    async interruptTwice() {
      process.kill(process.pid, 'SIGINT');
      process.kill(process.pid, 'SIGTERM');
      await sleep(200);
    },
    block({ payload }) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, payload);
    },
    blockUntilFile({ id, payload }) {
      console.log(`started ${id}`);
      while (!existsSync(payload)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
    },
    async seldomYields({ id, payload }) {
      console.log(`started ${id}`);
      while (!existsSync(payload)) await sleep(0, Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_200));
    },
    crash() {
      process.kill(process.pid, 'SIGKILL');
    },
  },
  options,
);
if (host === 'passive') onExit(() => console.log('cleaned up'));
if (host === 'raises') {
  process.once('SIGTERM', async () => {
    await worker.stop();
    process.kill(process.pid, 'SIGTERM');
  });
}
await worker.done;
console.log('stopped');
