import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { JobCancelledError, TimeoutError } from 'gq-jobs';
import { gate, QUEUES, range, testQueue, useBroker, waitingFor } from './support/broker.js';
import { eventually } from './support/processes.js';

const HOUR_MS = 3_600_000;

describe('debouncing', { concurrency: 4 }, () => {
  useBroker();

  for (const [kind, create] of QUEUES) {
    test(`runs the last job of each key and type, whose result the others return, on ${kind}`, async (t) => {
      const queue = await create(t);
      const options = { key: 'ada', debounceMs: HOUR_MS, debounceMaxMs: 2 * HOUR_MS };
      const ran: string[] = [];
      const echo = ({ payload }: { payload: string }) => ran.push(payload) && payload;
      queue.work({ index: echo, mail: echo });
      const series = await queue.enqueueMany(range(3).map((n) => ({ type: 'index', payload: `v${n}`, ...options })));
      const others = await queue.enqueueMany([
        { type: 'mail', payload: 'type', ...options },
        { type: 'index', payload: 'key', ...options, key: 'grace' },
      ]);
      const statuses = () => Promise.all(series.map((job) => job.status()));
      await eventually(async () => (await statuses())[2]?.state === 'scheduled');
      assert.deepEqual(
        (await statuses()).map((job) => [job?.state, job?.supersededBy, job?.history[0]?.text, job?.debounceMaxMs]),
        [
          ['cancelled', series[2]?.id, `superseded by ${series[1]?.id}`, 2 * HOUR_MS],
          ['cancelled', series[2]?.id, `superseded by ${series[2]?.id}`, 2 * HOUR_MS],
          ['scheduled', undefined, undefined, 2 * HOUR_MS],
        ],
      );
      for (const job of [...series.slice(2), ...others]) await eventually(() => job.runNow().then(() => true));
      const results = await Promise.all([...series, ...others].map((job) => job.result()));
      assert.deepEqual(results, ['v2', 'v2', 'v2', 'type', 'key']);
      assert.deepEqual(ran.sort(), ['key', 'type', 'v2']);
    });

    test(`follows a job that is superseded during the wait, within one timeout, on ${kind}`, async (t) => {
      const queue = await create(t);
      const enqueue = () => queue.enqueue('index', undefined, { key: 'ada', debounceMs: 0 });
      const first = await enqueue();
      const cancelled = assert.rejects(first.result(), JobCancelledError);
      const timedOut = assert.rejects(first.result({ timeoutMs: 500 }), TimeoutError);
      await enqueue();
      const last = await enqueue();
      await timedOut;
      await last.cancel();
      await cancelled;
    });

    test(`ends the wait at debounceMaxMs after the first job, on ${kind}`, async (t) => {
      const queue = await create(t);
      const dueAt = async (debounceMs: number) => {
        const job = await queue.enqueue('index', undefined, { key: 'ada', debounceMs, debounceMaxMs: HOUR_MS });
        return Number(await eventually(async () => (await job.status())?.dueAt));
      };
      const first = await dueAt(HOUR_MS / 2);
      assert.ok(Math.abs((await dueAt(HOUR_MS)) - first - HOUR_MS / 2) < 5_000);
    });

    test(`never supersedes a started job, whose successor waits for its end, on ${kind}`, async (t) => {
      const queue = await create(t);
      const [started, order] = [gate(), [] as string[]];
      queue.work(
        {
          async index({ payload, waitFor }) {
            started.open();
            if (payload === 'first') await waitFor('go', { timeoutMs: HOUR_MS });
            return order.push(payload);
          },
          other: () => order.push('other'),
        },
        { concurrency: 4 },
      );
      const enqueue = (payload: string) => queue.enqueue('index', payload, { key: 'ada', debounceMs: 0 });
      const first = await enqueue('first');
      await started;
      const second = await enqueue('second');
      await enqueue('third');
      await waitingFor(first, 'go');
      await (await queue.enqueue('other')).result();
      await first.signal('go');
      await second.result();
      assert.deepEqual(order, ['other', 'first', 'third']);
    });
  }

  test("restarts the wait with each job, until the maximum, on a test queue's clock", async (t) => {
    const queue = testQueue(t);
    const ran: number[] = [];
    queue.work({ index: ({ payload }) => ran.push(payload) });
    for (const n of range(6)) {
      await queue.enqueue('index', n, { key: 'ada', debounceMs: 1_000, debounceMaxMs: 3_000 });
      await queue.drain({ forMs: 900 });
    }
    assert.deepEqual(ran, [3]);
    await queue.drain();
    assert.deepEqual(ran, [3, 5]);
  });

  test('rejects options that would have no effect', async (t) => {
    const queue = testQueue(t);
    const valid = { key: 'ada', debounceMs: 10 };
    const enqueue = (options: object) => queue.enqueue('index', 1, { ...valid, ...options });
    await assert.rejects(enqueue({ key: undefined }), /key: undefined \(expected: a key, because debounceMs/);
    await assert.rejects(enqueue({ delayMs: 1 }), /delayMs: 1/);
    await assert.rejects(enqueue({ runAt: new Date() }), /runAt: /);
    await assert.rejects(enqueue({ debounceMs: -1 }), /debounceMs: -1/);
    await assert.rejects(enqueue({ debounceMaxMs: 9 }), /debounceMaxMs: 9 \(expected: an integer from 10/);
    await assert.rejects(enqueue({ debounceMs: undefined, debounceMaxMs: 9 }), /because debounceMaxMs is set/);
    await assert.rejects(queue.schedules.put('s', { everyMs: 1_000, type: 'index', ...valid }), /option: 'debounceMs'/);
    await assert.rejects(queue.batch().seal('index', 1, { debounceMs: 10 } as object), /option: 'debounceMs'/);
    assert.deepEqual(queue.jobs, []);
  });
});
