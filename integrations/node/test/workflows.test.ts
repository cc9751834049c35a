import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { type JobHandle, JobWaiting, type Queue, Snooze, type WorkflowJob } from 'gq-jobs';
import { gate, newQueue, QUEUES, range, recordEvents, useBroker, waitingFor } from './support/broker.js';
import { encoder } from './support/encoder.js';
import { slow } from './support/marks.js';
import { eventually } from './support/processes.js';
import { pass, startProxy } from './support/proxy.js';
import handlers from './support/workflows.js';

const HOUR_MS = 3_600_000;
const MODULE = new URL('./support/workflows.js', import.meta.url);

const endings = (events: string[]) => events.filter((event) => event !== 'started');
const stepsOf = async (job: JobHandle) => (await job.status())?.steps?.map(({ name, state }) => `${name} ${state}`);

/** Enqueues a job of support/workflows.ts, and returns a function for the lines that it has noted. */
async function start(queue: Queue, type: string, options?: Parameters<Queue['enqueue']>[2]) {
  const file = `${randomUUID()}.notes`;
  const job = await queue.enqueue(type, file, options);
  const notes = () => (existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n') : []);
  return { job, notes, release: () => writeFileSync(`${file}.end`, '') };
}

describe('workflows', { concurrency: 4 }, () => {
  useBroker();

  for (const isolation of [undefined, 'process', 'thread'] as const) {
    const where = isolation ? `in a ${isolation}` : "in the worker's thread";
    const work = (queue: Queue) => queue.work(isolation ? MODULE : handlers, { isolation, concurrency: 1 });

    for (const [kind, create] of QUEUES) {
      test(`run steps, a sleep, children and a wait ${where}, on ${kind}`, async (t) => {
        const queue = await create(t);
        const waits: string[] = [];
        work(queue).on('waiting', (_, step) => waits.push(`${step.kind} ${step.name}`));
        const { job, notes } = await start(queue, 'publish', { key: 'album', maxAttempts: 1 });
        const result = job.result();
        const { state, steps = [] } = await waitingFor(job, 'approval');
        assert.equal(state, 'scheduled');
        assert.deepEqual(
          steps.map(({ kind, state, value, batchResult }) => [kind, state, value ?? batchResult?.completed]),
          [
            ['step', 'completed', [2, -1, 3]],
            ['checkpoint', 'completed', 3],
            ['sleep', 'completed', undefined],
            ['children', 'completed', 2],
            ['signal', 'waiting', undefined],
          ],
        );
        assert.ok(Number(steps[4]?.dueAt) - Number(steps[4]?.startedAt) > HOUR_MS - 60_000);
        await queue.signal(job.id, 'approval', { by: 'ada' }, { key: 'album' });
        assert.deepEqual(await result, {
          results: [4, 'JobFailedError', 9],
          dead: 1,
          conflict: 'CONFLICT',
          approval: { by: 'ada' },
          runs: 4,
        });
        assert.deepEqual(notes(), ['list', 'release']);
        assert.deepEqual(waits, ['sleep pause', 'children squares', 'signal approval']);
      });
    }

    test(`store the steps in flight before they park ${where}`, async (t) => {
      const queue = await newQueue(t);
      work(queue);
      const { job, notes } = await start(queue, 'slowBesideWait');
      await waitingFor(job, 'go');
      assert.deepEqual(await stepsOf(job), ['go waiting', 'slow completed']);
      await job.signal('go');
      assert.deepEqual([await job.result(), notes()], [['slow', true], ['slow']]);
    });

    test(`park or fail ${where}, whatever the handler and middleware catch`, async (t) => {
      const queue = await newQueue(t);
      const seen: unknown[] = [];
      const events = recordEvents(work(queue).use((_, next) => next().catch((error) => seen.push(error))));
      const parked = await start(queue, 'swallows');
      assert.deepEqual([await parked.job.result(), parked.notes(), queue.log], ['after', ['after'], []]);
      assert.ok(seen[0] instanceof JobWaiting && seen[0] instanceof Snooze);
      const failed = await start(queue, 'repeats');
      await assert.rejects(failed.job.result(), /PermanentError: The handler has used step 'same' twice/);
      assert.deepEqual(failed.notes(), []);
      assert.deepEqual(endings(events), ['waiting nap', 'completed after', 'failed PermanentError']);
    });

    test(`see that a new step resets the attempt ${where}`, async (t) => {
      const queue = await newQueue(t);
      work(queue);
      assert.deepEqual(await (await queue.enqueue('attempts')).result(), [2, 1]);
    });

    test(`run no further step ${where} once a save finds the lease lost`, async (t) => {
      const queue = await newQueue(t, { lease_ms: 600_000 });
      const events = recordEvents(work(queue));
      const { job, notes, release } = await start(queue, 'held');
      await eventually(() => notes().includes('held'));
      await job.cancel();
      release();
      await eventually(() => events.includes('failed JobCancelledError') && notes().length > 2);
      assert.deepEqual(notes(), ['first', 'held', 'JobCancelledError']);
    });

    // The test runner listens for unhandled rejections in its own thread.
    if (!isolation) continue;

    test(`do not crash a ${isolation} with waits that are not awaited, unlike other rejections`, async (t) => {
      const queue = await newQueue(t, { max_attempts: 1 });
      const events = recordEvents(work(queue));
      const job = await queue.enqueue('careless');
      assert.equal(await job.result(), 'done');
      assert.match(endings(events).join(), /^(waiting \w+,)+completed done$/);
      await assert.rejects((await queue.enqueue('rejects')).result(), /Caused by: RangeError: forgotten/);
    });
  }

  for (const [kind, create] of QUEUES) {
    test(`let middleware run the handler inside a step, on ${kind}`, async (t) => {
      const queue = await create(t);
      queue
        .work({ t: (job) => job.step('inner', () => 7) })
        .use((job, next) => (job as WorkflowJob).step('outer', next));
      assert.equal(await (await queue.enqueue('t')).result({ timeoutMs: 10_000 }), 7);
    });

    test(`return values as a later run would, on ${kind}`, async (t) => {
      const queue = await create(t);
      const values = [new Date(0), '007', '', null, undefined, 2n ** 60n, Buffer.from('42')];
      const seen: unknown[] = [];
      queue.work({
        async t({ step, sleep }) {
          seen.push(await Promise.all(values.map((value, index) => step(`value ${index}`, () => value))));
          await sleep('nap', 200);
        },
      });
      await (await queue.enqueue('t')).result();
      const stored = ['1970-01-01T00:00:00.000Z', '007', '', null, undefined, 2n ** 60n, '42'];
      assert.deepEqual(seen, [stored, stored]);
    });

    test(`fail permanently for a mistake of the handler, on ${kind}`, async (t) => {
      const queue = await create(t);
      const mistakes: [RegExp, (job: WorkflowJob) => unknown][] = [
        [/cannot store step 'a': value: Map/, (job) => job.step('a', () => new Map())],
        [/checkpoint 'a': value: 65538 bytes .*65536/, (job) => job.setCheckpoint('a', 'x'.repeat(65_536))],
        [/name: 'a\\n' \(expected: 1 to 255 printable/, (job) => job.step('a\n', () => 1)],
        [/name: '' /, (job) => job.checkpoint('')],
        [/run: Promise/, (job) => job.step('a', Promise.resolve() as never)],
        [/sleep 'a' are invalid: ms: NaN/, (job) => job.sleep('a', Number.NaN)],
        [/timeoutMs: undefined/, (job) => job.waitFor('a', undefined as never)],
        [/timeoutMs: 31708800000/, (job) => job.waitFor('a', { timeoutMs: 367 * 24 * HOUR_MS })],
        [/Job 0 of children 'a' .* 'batch'/, (job) => job.children('a', [{ type: 'u', batch: 'b' } as never])],
        [/at most 1000 steps/, (job) => Promise.all(range(1_001).map((n) => job.step(`${n}`, () => n)))],
        [/1048576 bytes/, (job) => Promise.all(range(18).map((n) => job.step(`${n}`, () => 'x'.repeat(60_000))))],
      ];
      queue.work({ t: (job) => mistakes[job.payload]?.[1](job) });
      for (const [index, [cause]] of mistakes.entries()) {
        const job = await queue.enqueue('t', index);
        await assert.rejects(job.result(), cause);
        assert.equal((await job.status())?.history.length, 1, String(cause));
      }
    });

    test(`keep signals, and reject those that cannot take effect, on ${kind}`, async (t) => {
      const queue = await create(t);
      const conflict = { code: 'CONFLICT' };
      const job = await queue.enqueue('t');
      for (const _ of range(2)) await job.signal('early', null);
      await assert.rejects(job.signal('early', 1), conflict);
      await assert.rejects(job.signal('large', 'x'.repeat(70_000)), /65536/);
      await assert.rejects(queue.signal('missing', 'early'), { code: 'UNKNOWN_RESOURCE' });
      await assert.rejects((await queue.enqueue('t', 1, { delayMs: HOUR_MS })).signal('early'), conflict);
      queue.work({
        t: async ({ waitFor }) => [
          await waitFor('early', { timeoutMs: 0 }),
          (await waitFor('missed', { timeoutMs: 0 })) ?? 'timeout',
          await waitFor('late', { timeoutMs: HOUR_MS }),
        ],
      });
      await waitingFor(job, 'late');
      await assert.rejects(job.signal('missed'), conflict);
      await assert.rejects(job.runNow(), conflict);
      await job.signal('late', false);
      assert.deepEqual(await job.result(), [null, 'timeout', false]);
      await assert.rejects(job.signal('another'), conflict);
    });

    test(`end a sleep with runNow, and wait for several things at once, on ${kind}`, async (t) => {
      const queue = await create(t);
      queue.work({
        async t(job) {
          await job.sleep('long', HOUR_MS);
          const [none, go] = await Promise.all([
            job.children('none', []),
            job.waitFor('go', { timeoutMs: HOUR_MS }),
            job.sleep('short', 200),
          ]);
          return [none.completed, none.jobs, go];
        },
      });
      const job = await queue.enqueue('t');
      await waitingFor(job, 'long');
      await job.runNow();
      const result = job.result();
      await waitingFor(job, 'go');
      await job.signal('go', 'now');
      assert.deepEqual(await result, [0, [], 'now']);
    });

    test(`fail the attempt if a step throws, and finish only the calls in flight, on ${kind}`, async (t) => {
      const queue = await create(t);
      queue.work({
        t: (job) =>
          Promise.all([
            job.waitFor('go', { timeoutMs: HOUR_MS }),
            ...range(20).map((n) => job.setCheckpoint('cursor', n)),
            job.step('first', () => 1).then(() => job.step('second', () => 2)),
            job.step('broken', () => Promise.reject(new RangeError('no'))),
          ]),
      });
      const job = await queue.enqueue('t', undefined, { maxAttempts: 1 });
      await assert.rejects(job.result(), /RangeError: no/);
      const { steps = [] } = (await job.status()) ?? {};
      assert.deepEqual(
        steps.map(({ name, value }) => [name, value]),
        [
          ['go', undefined],
          ['cursor', 19],
          ['first', 1],
        ],
      );
    });

    slow(`wait for 10,000 children, on ${kind}`, async (t) => {
      const queue = await create(t);
      const children = range(10_000).map((payload) => ({ type: 'square', payload }));
      queue.work(
        {
          square: handlers.square,
          async t(job) {
            const { completed, jobs } = await job.children('all', children);
            return [completed, await jobs.at(-1)?.result()];
          },
        },
        { concurrency: 100 },
      );
      assert.deepEqual(await (await queue.enqueue('t')).result(), [10_000, 9_999 ** 2]);
    });
  }

  test("use the queue's encoder for steps and signals", async (t) => {
    const queue = await newQueue(t, {}, { encoder });
    const job = await queue.enqueue('t');
    await job.signal('more', new Set([2]));
    queue.work({
      t: async ({ step, waitFor }) => [await step('a', () => new Set([1])), await waitFor('more', { timeoutMs: 0 })],
    });
    assert.deepEqual(await job.result(), [new Set([1]), new Set([2])]);
  });

  test('store and run no step after the timeout, even if the handler has blocked the event loop', async (t) => {
    const queue = await newQueue(t);
    const ran: string[] = [];
    const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 150);
    queue.work({
      async t({ step }) {
        await step('blocks', block).catch((error) => ran.push(error.name));
        await step('next', () => ran.push('next'));
      },
    });
    const job = await queue.enqueue('t', undefined, { timeoutMs: 100, maxAttempts: 1 });
    await assert.rejects(job.result(), /TimeoutError/);
    assert.deepEqual([ran, await stepsOf(job)], [['TimeoutError'], undefined]);
  });

  test('reject the calls of code that outlives its handler', async (t) => {
    const queue = await newQueue(t);
    let leaked: WorkflowJob | undefined;
    queue.work({
      t(job) {
        leaked = job;
      },
    });
    await (await queue.enqueue('t')).result();
    await assert.rejects(async () => leaked?.step('late', () => assert.fail()), /The attempt has ended/);
  });

  test('share requests, and repeat one whose response is lost', async (t) => {
    const sizes: number[] = [];
    const urls = await startProxy(t, async (exchange) => {
      if (!exchange.path.endsWith('/steps') || sizes.push(JSON.parse(exchange.body).items.length) > 1) {
        return pass(exchange);
      }
      await exchange.forward();
      exchange.response.destroy();
    });
    const queue = await newQueue(t, {}, { urls });
    let runs = 0;
    queue.work({ t: ({ step }) => Promise.all(range(100).map((n) => step(`${n}`, () => runs++))) });
    assert.deepEqual(await (await queue.enqueue('t', undefined, { maxAttempts: 1 })).result(), range(100));
    assert.ok(sizes[0] === 100 && sizes.length < 20, String(sizes));
  });

  test('enqueue only the missing children after a failure', async (t) => {
    let enqueues = 0;
    const urls = await startProxy(t, (exchange) =>
      exchange.path.endsWith('/enqueue') && ++enqueues === 3 ? exchange.response.writeHead(403).end() : pass(exchange),
    );
    const queue = await newQueue(t, {}, { urls });
    const children = range(1_001).map((payload) => ({ type: 'square', payload }));
    queue.work({ square: handlers.square, t: async (job) => (await job.children('all', children)).completed });
    const job = await queue.enqueue('t');
    assert.equal(await job.result(), 1_001);
    assert.match((await job.status())?.history[0]?.text ?? '', /cannot enqueue its child .*-1000: .*HTTP 403/);
  });

  test('fail permanently if the broker rejects a child', async (t) => {
    const queue = await newQueue(t);
    queue.work({ t: ({ children, payload }) => children('all', [{ type: 'u', ...payload }]) });
    const job = await queue.enqueue('t', { headers: { 'gq-mine': '1' } });
    await assert.rejects(job.result(), /PermanentError: The job cannot enqueue its child .*gq-/);
  });

  test('do not run, and name the version that they need, if the broker cannot store them', async (t) => {
    const failed = gate();
    const withoutSteps = (response: string) => response.replaceAll(',"steps":[]', '');
    const urls = await startProxy(t, async (exchange) => (await exchange.forward(withoutSteps))());
    const queue = await newQueue(t, { retry_first_ms: HOUR_MS, retry_max_ms: HOUR_MS }, { urls });
    queue.work({ t: ({ step }) => step('a', () => assert.fail('It ran.')) }).on('failed', failed.open);
    const job = await queue.enqueue('t');
    await failed;
    await eventually(async () => (await job.status())?.state === 'scheduled');
    assert.match((await job.status())?.history[0]?.text ?? '', /GqError: .*step 'a'.* version 0\.5\.0 or later/);
  });
});
