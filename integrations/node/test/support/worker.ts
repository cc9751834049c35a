// A worker process for the tests that send signals.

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
