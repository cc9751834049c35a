import assert from 'node:assert/strict';
import { once } from 'node:events';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { JobCancelledError, JobWaiting, PermanentError, type Queue, Snooze, type WorkflowJob } from 'gq-jobs';
import { buildJob } from 'gq-jobs/testing';
import { collect, gate, newQueue, recordEvents, testQueue, useBroker } from './support/broker.js';

const HOUR_MS = 3_600_000;

/** Returns what an application observes of a queue. */
async function observe(queue: Queue): Promise<unknown[]> {
  const outcome = (call: Promise<unknown>) => call.catch((error) => error.code ?? error.name);
  const settings = await queue.configure({ maxAttempts: 4, retryFirstMs: 10 });
  const batch = queue.batch('all');
  const jobs = await batch.enqueueMany([
    { id: 'echo', type: 'echo', payload: { at: new Date(0) }, key: 'ada', headers: { tenant: 'acme' } },
    { id: 'bytes', type: 'hex', payload: Buffer.from('42'), priority: 9 },
    { id: 'flaky', type: 'flaky', payload: 3 },
    { id: 'hopeless', type: 'flaky', payload: 9 },
    { id: 'limited', type: 'flaky', payload: 9, maxAttempts: 2 },
    { id: 'expired', type: 'flaky', payload: 9, backoffMs: 1_200, ttlMs: 1_000 },
    { id: 'permanent', type: 'permanent' },
    { id: 'dropped', type: 'huge' },
    { id: 'late', type: 'echo', delayMs: 50 },
    { id: 'cancelled', type: 'echo', delayMs: HOUR_MS },
  ]);
  jobs.push(await batch.seal('summary'));
  await queue.enqueueMany([
    { id: 'unhandled', type: 'other' },
    ...['ada', 'grace'].map((key) => ({ id: 'ambiguous', key, type: 'other' })),
    { id: 'tagged', type: 'echo', tags: ['gpu'] },
  ]);
  await queue.job('cancelled').cancel();
  await queue.schedules.put('yearly', { cron: '0 0 1 1 *', type: 'other', skipIfOpen: true });
  await queue.schedules.fire('yearly');
  const seen: unknown[] = [
    settings,
    (await queue.enqueue('flaky', 1, { id: 'flaky' })).created,
    await outcome(queue.enqueue('echo', 1, { id: 'flaky' })),
    (await queue.schedules.fire('yearly')).lastSkippedAt instanceof Date,
    (await queue.schedules.pause('yearly')).paused,
    await queue.schedules.get('missing'),
    await queue.job('missing').status(),
    await outcome(queue.job('ambiguous').status()),
    await queue.batch('missing').status(),
    (await batch.status())?.open,
  ];
  queue.work({
    echo: ({ payload, key, headers, batch }) => ({ payload, key, headers, batch }),
    hex: ({ payload }) => Buffer.from(payload.toString('hex')),
    flaky: ({ payload, attempt }) => (attempt < payload ? Promise.reject(new Error('busy')) : attempt),
    permanent: () => Promise.reject(new PermanentError('no')),
    huge: () => 'x'.repeat(70_000),
    summary: ({ batchResult }) => batchResult,
  });
  for (const job of jobs) {
    const result = await outcome(job.result());
    const { id, state, attempts, payload, progress } = (await job.status()) ?? {};
    seen.push({ id, state, attempts: id === 'expired' || attempts, payload, progress, result });
  }
  seen.push(await outcome(queue.job('flaky').cancel()), await outcome(queue.job('flaky').retry()));
  seen.push((await collect(queue.list({ state: 'dead', order: 'oldest' }))).map(({ id }) => id).sort());
  await queue.job('permanent').retry();
  seen.push(await outcome(queue.job('permanent').result()), (await queue.job('permanent').status())?.attempts);
  return seen;
}

describe('the testing module', () => {
  useBroker();

  test('builds a job with an encoded payload, a signal and recorded progress', () => {
    const job = buildJob({ payload: { at: new Date(0) }, attempt: 3, id: 'one', headers: { tenant: 'acme' } });
    const { payload, attempt, key, headers, progress, signal }: WorkflowJob = job;
    assert.deepEqual(
      [payload, attempt, key, headers],
      [{ at: '1970-01-01T00:00:00.000Z' }, 3, 'one', { tenant: 'acme' }],
    );
    progress('started');
    progress({ done: 1 });
    assert.deepEqual(job.reported, ['started', { done: 1 }]);
    job.abort();
    assert.ok(signal.reason instanceof JobCancelledError);
    assert.throws(() => buildJob({ payload: new Map() }), /payload: Map/);
  });

  test('builds a job with preset steps, signals and children', async () => {
    const publish = async (job: WorkflowJob) => {
      const files = await job.step('list', () => ['listed']);
      await job.sleep('pause', HOUR_MS);
      await job.setCheckpoint('cursor', job.checkpoint('cursor', 0) + 1);
      const resized = await job.children(
        'resize',
        files.map((payload) => ({ type: 'resize', payload, key: payload })),
      );
      const results = await Promise.all(resized.jobs.map((child) => child.result().catch((error) => error.name)));
      return [results, resized.dead, await job.waitFor('approval', { timeoutMs: HOUR_MS })];
    };
    const fresh = buildJob();
    await assert.rejects(publish(fresh), { name: 'JobWaiting', step: { kind: 'children', name: 'resize' } });
    assert.deepEqual(
      fresh.enqueued.map(({ type, payload }) => [type, payload]),
      [['resize', 'listed']],
    );

    const presets = { steps: { list: ['a', 'b'] }, checkpoints: { cursor: 7 }, children: { resize: [1, new Error()] } };
    const approved = buildJob({ ...presets, signals: { approval: 'yes' } });
    assert.deepEqual(await publish(approved), [[1, 'JobFailedError'], 1, 'yes']);
    assert.equal(approved.steps.find(({ name }) => name === 'cursor')?.value, 8);
    assert.equal((await publish(buildJob({ ...presets, timedOut: ['approval'] })))[2], undefined);
    await assert.rejects(publish(buildJob(presets)), JobWaiting);
    await assert.rejects(publish(buildJob({ children: { resize: [] } })), /0 outcomes \(expected: 1\)/);
    const aborted = buildJob();
    aborted.abort();
    await assert.rejects(publish(aborted), JobCancelledError);
  });

  test('skips sleeps, but times out the wait for a signal only on request', async (t) => {
    const queue = testQueue(t);
    queue.work({
      waits: async ({ waitFor }) => (await waitFor('approval', { timeoutMs: HOUR_MS })) ?? 'timeout',
      sleeps: ({ sleep }) => sleep('day', 24 * HOUR_MS),
    });
    const states = () => queue.jobs.map(({ waitingFor, state, result }) => waitingFor?.name ?? result ?? state);
    const [signalled] = await queue.enqueueMany([{ type: 'waits' }, { type: 'waits' }, { type: 'sleeps' }]);
    await queue.drain();
    assert.deepEqual(states(), ['approval', 'approval', 'completed']);
    await signalled?.signal('approval');
    await queue.enqueue('waits');
    await queue.drain({ forMs: HOUR_MS - 1 });
    assert.deepEqual(states(), [true, 'timeout', 'completed', 'approval']);
    await queue.drain({ forMs: 1 });
    assert.equal(states()[3], 'timeout');
  });

  test('records jobs with their options, and runs none without a worker', async (t) => {
    const queue = testQueue(t);
    void queue.enqueue('mail', { to: 'ada' }, { delayMs: HOUR_MS, tags: ['eu'] });
    await queue.drain({ forMs: 0 });
    assert.deepEqual(
      queue.jobs.map(({ type, payload, state, options }) => ({ type, payload, state, options })),
      [{ type: 'mail', payload: { to: 'ada' }, state: 'scheduled', options: { delayMs: HOUR_MS, tags: ['eu'] } }],
    );
  });

  test('drains chains, retries and snoozes through middleware, without waiting', async (t) => {
    const queue = testQueue(t);
    let snoozes = 1;
    const worker = queue
      .work({
        async charge({ attempt }) {
          if (snoozes-- > 0) throw new Snooze(HOUR_MS);
          if (attempt === 1) throw new RangeError('declined');
          await queue.enqueue('ship', undefined, { delayMs: 24 * HOUR_MS });
          return 'charged';
        },
        ship: () => 'shipped',
      })
      .use(async (_, next) => `${await next()}!`);
    const events = recordEvents(worker);
    await queue.enqueue('charge');
    await queue.drain();
    assert.deepEqual(
      events.filter((event) => event !== 'started'),
      [`snoozed ${HOUR_MS}`, 'failed RangeError', 'completed charged!', 'completed shipped!'],
    );
    assert.deepEqual(await queue.counts(), {
      scheduled: 0,
      pending: 0,
      in_flight: 0,
      completed: 2,
      dead: 0,
      cancelled: 0,
    });
  });

  test('advances by a limited time, and names a job that repeats for ever', async (t) => {
    const queue = testQueue(t);
    const events = recordEvents(queue.work({ poll: () => Promise.reject(new Snooze(HOUR_MS)) }));
    await queue.enqueue('poll');
    await queue.drain({ forMs: 3 * HOUR_MS });
    assert.equal(events.filter((event) => event === 'started').length, 4);
    await assert.rejects(queue.drain(), /set forMs/);
  });

  test('aborts a cancelled job soon, and lets a handler await a delayed one', async (t) => {
    const queue = testQueue(t);
    const [started, aborted] = [gate(), gate()];
    queue
      .work(
        {
          wait: ({ signal }) => once(signal, 'abort').then(() => aborted.open()),
          parent: async () => (await queue.enqueue('child', 1, { delayMs: HOUR_MS })).result({ timeoutMs: 30_000 }),
          child: () => 'ran',
        },
        { concurrency: 2 },
      )
      .on('started', started.open);
    const job = await queue.enqueue('wait');
    await started;
    await job.cancel();
    assert.equal(await Promise.race([aborted, sleep(8_000, 'still running', { ref: false })]), undefined);
    assert.equal(await (await queue.enqueue('parent', 1, { maxAttempts: 1 })).result(), 'ran');
  });

  test('behaves like a queue on a broker', async (t) => {
    assert.deepEqual(await observe(testQueue(t)), await observe(await newQueue(t)));
  });
});
