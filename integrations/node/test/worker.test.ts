import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import { cpSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { describe, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { JobCancelledError, JobFailedError, Queue, ResultDroppedError, RetryError, TimeoutError } from 'gq-jobs';
import { collect, gate, newQueue, range, rest, URL, useBroker } from './support/broker.js';
import { slow, timing } from './support/marks.js';
import { eventually, spawnWorker } from './support/processes.js';
import { pass, startProxy } from './support/proxy.js';

const never = new Promise<never>(() => {});

/** Leases the queue's jobs like a worker that then crashes, which makes them suspects once the leases expire. */
async function leaseAndCrash(queue: string): Promise<void> {
  await rest('POST', `/queues/${queue}/leases`, { worker: 'crashed', max: 10 });
}

describe('a worker', { concurrency: 4 }, () => {
  useBroker();

  // It waits five seconds for the exit, so it starts first.
  test('finishes its running job on SIGTERM, and exits despite an open socket', async (t) => {
    const queue = await newQueue(t);
    const [running, waiting] = await queue.enqueueMany(
      range(2).map(() => ({ type: 'untilFile', payload: queue.name })),
    );
    const worker = spawnWorker(URL, queue.name, { listens: true });
    t.after(() => worker.kill());
    await worker.printed('started');
    const exited = worker.kill('SIGTERM');
    await worker.printed('is finishing');
    writeFileSync(queue.name, '');
    assert.equal(await exited, 0);
    assert.match(worker.stdout, /stopped/);
    assert.equal((await running?.status())?.result, 'finished');
    assert.equal((await waiting?.status())?.state, 'pending');
  });

  test("exits after a signal beside signal-exit's listener", async (t) => {
    const queue = await newQueue(t);
    await queue.enqueue('double', 1);
    const worker = spawnWorker(URL, queue.name, { listens: true, host: 'passive' });
    t.after(() => worker.kill());
    await worker.printed('started');
    worker.child.kill('SIGTERM');
    await worker.printed('cleaned up');
    assert.equal(await worker.exited, 0);
  });

  test("lets the application's listener raise the signal again", async (t) => {
    const queue = await newQueue(t);
    await queue.enqueue('untilFile', queue.name);
    const worker = spawnWorker(URL, queue.name, { listens: true, host: 'raises' });
    t.after(() => worker.kill());
    await worker.printed('started');
    worker.child.kill('SIGTERM');
    await worker.printed('is finishing');
    writeFileSync(queue.name, '');
    assert.equal(await eventually(() => worker.child.signalCode), 'SIGTERM');
  });

  test('receives only its types and tags, with the fields of the job', async (t) => {
    const queue = await newQueue(t);
    const others = await queue.enqueueMany([{ type: 'constructor' }, { type: 'a', tags: ['tpu'] }]);
    const headers = { traceparent: '00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01' };
    const job = await queue.enqueue('a', 1, { id: 'one', key: 'ada', tags: ['gpu'], headers });
    queue.work(
      { a: ({ id, key, type, attempt, headers }) => ({ id, key, type, attempt, headers }) },
      { tags: ['gpu'] },
    );
    assert.deepEqual(await job.result(), { id: 'one', key: 'ada', type: 'a', attempt: 1, headers });
    for (const other of others) assert.equal((await other.status())?.state, 'pending');
  });

  test('runs as many slow jobs as its concurrency, and leases no more', async (t) => {
    const queue = await newQueue(t);
    const jobs = await queue.enqueueMany(range(20).map(() => ({ type: 'a' })));
    const finish = gate();
    let [running, most] = [0, 0];
    const a = async () => {
      most = Math.max(most, ++running);
      await finish;
      running--;
    };
    queue.work({ a }, { concurrency: 5 });
    await eventually(() => running === 5);
    assert.equal((await queue.counts()).in_flight, 5);
    finish.open();
    await Promise.all(jobs.map((job) => job.result()));
    assert.equal(most, 5);
  });

  test('shares its slots among several queues, which take turns', async (t) => {
    const [first, second, empty] = [await newQueue(t), await newQueue(t), await newQueue(t)];
    // The ids are the same in both queues.
    const enqueue = (queue: Queue) => queue.enqueueMany(range(12).map((n) => ({ type: 'a', id: `${n}` })));
    const jobs = [...(await enqueue(first)), ...(await enqueue(second))];
    const order: unknown[] = [];
    let [running, most] = [0, 0];
    const worker = Queue.work(
      [empty, first, second],
      {
        async a({ queue }) {
          order.push(queue);
          most = Math.max(most, ++running);
          await sleep(10);
          running--;
          return queue;
        },
      },
      { concurrency: 2, prefetch: 0 },
    );
    const results = await Promise.all(jobs.map((job) => job.result()));
    assert.deepEqual(results, [...Array(12).fill(first.name), ...Array(12).fill(second.name)]);
    assert.ok(most <= 2 && order.length === 24, `${most} of ${order.length} jobs at a time`);
    assert.equal(new Set(order.slice(2, 12)).size, 2, order.join());
    assert.equal(await (await empty.enqueue('a')).result(), empty.name);
    await second.close();
    await worker.done;
    assert.throws(() => Queue.work([], { a() {} }), /one or more queues/);
  });

  slow('leases and settles short jobs in bulk, and runs each once', async (t) => {
    let requests = 0;
    const urls = await startProxy(t, (exchange) => {
      if (/leases|settlements/.test(exchange.path)) requests++;
      return pass(exchange);
    });
    const queue = await newQueue(t, {}, { urls });
    await queue.enqueueMany(range(20_000).map((payload) => ({ type: 'a', payload })));
    const seen: number[] = [];
    queue.work({ a: ({ payload }) => void seen.push(payload) });
    await eventually(async () => (await queue.counts()).completed === 20_000);
    assert.deepEqual(
      seen.sort((a, b) => a - b),
      range(20_000),
    );
    assert.ok(requests < 2_000, `${requests} requests`);
  });

  timing('releases prefetched jobs behind a slow one, and does not start a cancelled one', async (t) => {
    const queue = await newQueue(t);
    const jobs = await queue.enqueueMany(range(100).map((payload) => ({ type: 'a', payload })));
    const [blocked, finish] = [gate(), gate()];
    const seen = new Set<number>();
    queue.work({
      async a({ payload }) {
        seen.add(payload);
        if (payload !== 50) return;
        blocked.open();
        await sleep(300);
        await jobs[51]?.cancel();
      },
      slow: () => finish,
    });
    await blocked;
    await eventually(async () => (await queue.counts()).completed === 99);
    assert.equal(seen.has(51), false);

    await queue.enqueueMany(range(100).map((n) => ({ type: n === 50 ? 'slow' : 'a' })));
    await eventually(async () => {
      const { pending, in_flight } = await queue.counts();
      return pending === 49 && in_flight === 1;
    });
    finish.open();
    await eventually(async () => (await queue.counts()).completed === 199);
    assert.ok((await collect(queue.list({ state: 'completed' }))).every(({ attempts }) => attempts === 1));
  });

  test('retries with a stack trace and its causes, until the attempts are used up', async (t) => {
    class MailError extends Error {}
    const queue = await newQueue(t);
    function sendMail(message: string): never {
      throw Object.assign(new MailError(message, { cause: new RangeError('no route') }), { password: 'hunter2' });
    }
    queue.work({ mail: ({ payload }) => sendMail(payload), odd: () => Promise.reject(null) });
    const job = await queue.enqueue('mail', `two\nlines ${'🦉'.repeat(50_000)}`, { maxAttempts: 2 });
    await assert.rejects(job.result(), JobFailedError);
    const status = await job.status();
    const cause = String(status?.history.at(-1)?.text);
    assert.equal(status?.attempts, 2);
    assert.match(cause, /^MailError: two lines 🦉.*\n +at sendMail [\s\S]*\nCaused by: RangeError: no route\n +at /u);
    assert.ok(cause.length <= 4_000 && !cause.includes('hunter2'));
    await assert.rejects((await queue.enqueue('odd', 1, { maxAttempts: 1 })).result(), /Error: null/);
  });

  test('lets a handler choose the retry delay', async (t) => {
    const queue = await newQueue(t);
    queue.work({ a: () => Promise.reject(new RetryError('busy', { delayMs: 3_600_000 })) });
    const job = await queue.enqueue('a');
    const dueAt = await eventually(async () => (await job.status())?.dueAt);
    assert.ok(dueAt.getTime() > Date.now() + 3_000_000);
  });

  test('completes a job whose result is too large or not JSON', async (t) => {
    let largest = 0;
    const urls = await startProxy(t, (exchange) => {
      largest = Math.max(largest, exchange.body.length);
      return pass(exchange);
    });
    const queue = await newQueue(t, {}, { urls });
    queue.work({ text: ({ payload }) => 'x'.repeat(payload), bigint: () => 1n });
    assert.equal((await (await queue.enqueue('text', 65_534)).result()).length, 65_534);
    for (const [type, length] of [['text', 65_535], ['text', 50_000_000], ['bigint']] as const) {
      const job = await queue.enqueue(type, length);
      await assert.rejects(job.result(), ResultDroppedError);
      const status = await job.status();
      assert.deepEqual([status?.state, status?.attempts], ['completed', 1]);
    }
    assert.equal(queue.log.filter((line) => line.includes('result is dropped')).length, 3);
    assert.ok(largest < 66_000);
  });

  test('ends an attempt at its timeout, and continues beside a handler that ignores it', async (t) => {
    const queue = await newQueue(t);
    const signals: AbortSignal[] = [];
    queue.work(
      {
        hang({ signal }) {
          signals.push(signal);
          return never;
        },
        block: () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30),
      },
      { timeoutMs: 100 },
    );
    for (const payload of range(2)) {
      const job = await queue.enqueue('hang', payload, { maxAttempts: 1 });
      await assert.rejects(job.result(), /TimeoutError: .* 100 ms/);
    }
    assert.deepEqual(
      signals.map(({ reason }) => reason instanceof TimeoutError),
      [true, true],
    );
    await assert.rejects((await queue.enqueue('block', 1, { maxAttempts: 1, timeoutMs: 10 })).result(), / 10 ms/);
  });

  timing('renews leases, reports progress and aborts a cancelled job', async (t) => {
    const queue = await newQueue(t, { lease_ms: 3_000 });
    const reasons: unknown[] = [];
    queue.work({
      async a({ progress, signal }) {
        progress('starting');
        await sleep(4_000);
        for (const done of range(10_000)) progress({ done });
        await once(signal, 'abort');
        reasons.push(signal.reason);
      },
    });
    const job = await queue.enqueue('a');
    await eventually(async () => JSON.stringify((await job.status())?.progress) === '{"done":9999}');
    assert.equal(reasons.length, 0);
    await job.cancel();
    assert.ok((await eventually(() => reasons[0])) instanceof JobCancelledError);
    assert.equal((await job.status())?.state, 'cancelled');
  });

  timing('keeps a lease while its broker hangs', async (t) => {
    let hangs = false;
    const proxy = await startProxy(t, (exchange) => hangs || pass(exchange));
    const queue = await newQueue(t, { lease_ms: 6_000 }, { urls: [proxy, URL] });
    const job = await queue.enqueue('a');
    queue.work({
      a({ attempt }) {
        hangs = true;
        return sleep(7_000, attempt);
      },
    });
    assert.equal(await job.result(), 1);
  });

  timing('does not start a job whose lease expired on the way', async (t) => {
    let delays = true;
    const urls = await startProxy(t, async ({ path, forward }) => {
      const respond = await forward();
      if (delays && path.endsWith('/leases')) {
        delays = false;
        await eventually(async () => (await rest('GET', `/queues/${queue.name}`)).depth.leased === 0);
      }
      respond();
    });
    const queue = await newQueue(t, { lease_ms: 2_000 }, { urls });
    const job = await queue.enqueue('a');
    const attempts: number[] = [];
    queue.work({ a: ({ attempt }) => attempts.push(attempt) });
    await job.result();
    assert.deepEqual(attempts, [2]);
  });

  test('releases the jobs that arrive while it stops', async (t) => {
    const [leased, deliver] = [gate(), gate()];
    const urls = await startProxy(t, async ({ path, forward }) => {
      const respond = await forward();
      if (path.endsWith('/leases')) {
        leased.open();
        await deliver;
      }
      respond();
    });
    const queue = await newQueue(t, {}, { urls });
    const job = await queue.enqueue('a');
    const worker = queue.work({ a: () => assert.fail('started') });
    await leased;
    const stopped = worker.stop();
    deliver.open();
    await stopped;
    const status = await job.status();
    assert.deepEqual([status?.state, status?.attempts], ['pending', 0]);
  });

  timing('runs one suspect at a time', async (t) => {
    const queue = await newQueue(t, { lease_ms: 2_000 });
    const jobs = await queue.enqueueMany([1_500, 10, 10].map((payload) => ({ type: 'suspect', payload })));
    await leaseAndCrash(queue.name);
    let running = 0;
    queue.work({ suspect: ({ payload }) => sleep(payload, ++running).finally(() => running--) }, { concurrency: 5 });
    assert.deepEqual(await Promise.all(jobs.map((job) => job.result())), [1, 1, 1]);
  });

  timing('runs a suspect alone on its last attempt', async (t) => {
    const queue = await newQueue(t, { lease_ms: 3_000 });
    const suspects = await queue.enqueueMany(range(2).map(() => ({ type: 'suspect', maxAttempts: 1 })));
    await leaseAndCrash(queue.name);
    const finish = gate();
    let running = 0;
    const worker = queue.work(
      {
        async plain() {
          running++;
          await finish;
          await sleep(50);
          running--;
        },
        suspect: () => sleep(200, ++running).then((atStart) => [atStart, running--]),
      },
      { concurrency: 5 },
    );
    await queue.enqueue('plain');
    await eventually(async () =>
      (await collect(queue.list({ type: 'suspect' }))).some((job) => job.worker === worker.name),
    );
    await queue.enqueueMany(range(10).map(() => ({ type: 'plain' })));
    finish.open();
    for (const job of suspects) assert.deepEqual(await job.result(), [1, 1]);
  });

  slow('abandons at most 1,000 hung handlers, and recovers when they return', async (t) => {
    const queue = await newQueue(t);
    await queue.enqueueMany(range(1_600).map(() => ({ type: 'hang', maxAttempts: 1 })));
    const finish = gate();
    queue.work({ hang: () => finish }, { concurrency: 500, timeoutMs: 10 });
    await eventually(async () => (await queue.counts()).dead === 1_500);
    await eventually(() => queue.log.some((line) => line.includes('restart this worker')));
    assert.equal((await queue.counts()).pending, 100);
    finish.open();
    await eventually(async () => {
      const { completed, dead } = await queue.counts();
      return completed + dead === 1_600;
    });
  });

  slow('buries a job that crashes its workers, and completes the others', async (t) => {
    const queue = await newQueue(t, { lease_ms: 2_000, max_attempts: 2 });
    const jobs = await queue.enqueueMany(
      range(5).map((payload) => ({ type: payload === 2 ? 'crash' : 'double', payload })),
    );
    let worker = spawnWorker(URL, queue.name, { concurrency: 5 });
    t.after(() => worker.kill());
    await eventually(async () => {
      if (worker.child.signalCode) worker = spawnWorker(URL, queue.name, { concurrency: 5 });
      const { completed, dead } = await queue.counts();
      return completed + dead === 5;
    });
    assert.deepEqual(await Promise.all(jobs.map((job) => job.result().catch(() => 'dead'))), [0, 2, 'dead', 6, 8]);
  });

  slow('releases a job that exceeds the drain timeout, and exits on a second signal', async (t) => {
    const queue = await newQueue(t);
    const job = await queue.enqueue('untilFile', 'missing');
    const hurried = spawnWorker(URL, queue.name, { drainTimeoutMs: 100 });
    t.after(() => hurried.kill());
    await hurried.printed('started');
    assert.equal(await hurried.kill('SIGINT'), 0);
    const status = await job.status();
    assert.deepEqual([status?.state, status?.attempts], ['pending', 0]);

    const patient = spawnWorker(URL, queue.name);
    t.after(() => patient.kill());
    await patient.printed('started');
    patient.child.kill('SIGTERM');
    await patient.printed('is finishing');
    await sleep(1_000); // an earlier signal counts as a copy of the first
    assert.equal(await patient.kill('SIGTERM'), 143);
  });

  test('counts a signal once if a wrapper forwards it', async (t) => {
    const queue = await newQueue(t);
    const job = await queue.enqueue('interruptTwice');
    const worker = spawnWorker(URL, queue.name);
    t.after(() => worker.kill());
    assert.equal(await worker.exited, 0);
    assert.equal((await job.status())?.state, 'completed');
  });

  test('runs each attempt in a copy of the context in which it was started', async (t) => {
    const queue = await newQueue(t);
    const tenant = new AsyncLocalStorage<string>();
    const jobs = await queue.enqueueMany(range(5).map(() => ({ type: 'a' })));
    const a = () => {
      const inherited = tenant.getStore();
      tenant.enterWith('acme');
      return inherited;
    };
    tenant.run('nobody', () => queue.work({ a }));
    assert.deepEqual(await Promise.all(jobs.map((job) => job.result())), Array(5).fill('nobody'));
  });

  test('does not start a retry beside the attempt that ignores its signal', async (t) => {
    const queue = await newQueue(t);
    const finish = gate();
    const attempts: number[] = [];
    const job = await queue.enqueue('a', 1, { timeoutMs: 500 });
    queue.work({ a: ({ attempt }) => attempts.push(attempt) && finish }, { concurrency: 5 });
    await eventually(async () => (await job.status())?.history[0]?.text);
    await sleep(2_000); // long enough for several retries
    assert.deepEqual(attempts, [1]);
    finish.open();
    await job.result();
  });

  test('understands the errors of another copy of the package, and names the methods that it skips', async (t) => {
    cpSync('node_modules/gq-jobs', 'node_modules/second-copy', { recursive: true });
    const copy: typeof import('gq-jobs') = createRequire(import.meta.url)('second-copy');
    class Handlers {
      permanent = () => Promise.reject(new copy.PermanentError('no'));
      later = () => Promise.reject(new copy.RetryError('later', { delayMs: 86_400_000 }));
      report() {}
    }
    const queue = await newQueue<Record<keyof Handlers, { payload: undefined }>>(t);
    queue.work(new Handlers());
    assert.match(queue.log.join(), /handle no jobs: report\./);
    const [permanent, later] = [await queue.enqueue('permanent', undefined), await queue.enqueue('later', undefined)];
    await assert.rejects(permanent.result(), JobFailedError);
    assert.equal((await permanent.status())?.attempts, 1);
    await eventually(async () => Number((await later.status())?.dueAt) > Date.now() + 3_600_000);
  });

  test('keeps the leases of a blocked event loop, and releases the jobs that wait behind it', async (t) => {
    const queue = await newQueue(t, { lease_ms: 3_000, max_attempts: 1 });
    // The short jobs make the worker prefetch, and some of their outcomes are unsent when the block starts.
    const jobs = await queue.enqueueMany(
      range(100).map((n) =>
        n === 50 ? { type: 'blockUntilFile', payload: queue.name } : { type: 'block', payload: 0 },
      ),
    );
    const worker = spawnWorker(URL, queue.name);
    t.after(() => worker.kill());
    await worker.printed('started');
    // The lease of this job begins later and is longer, so its expiry shows that the others would have expired too.
    const clock = await newQueue(t, { lease_ms: 4_000 });
    await clock.enqueue('a');
    await leaseAndCrash(clock.name);
    await eventually(async () => (await clock.counts()).in_flight === 0 && (await queue.counts()).pending === 49);
    assert.equal((await jobs[50]?.status())?.state, 'in_flight');
    writeFileSync(queue.name, '');
    await eventually(async () => (await queue.counts()).completed === 100);
    const held = (await collect(queue.list({ order: 'oldest' }))).slice(0, 51);
    assert.deepEqual([held.map(({ attempts }) => attempts), worker.stderr], [Array(51).fill(1), '']);
  });

  /** Returns a job that the worker has leased while its event loop is blocked. */
  async function leaseDuringBlock(t: TestContext, settings: object) {
    const [queue, other] = [await newQueue(t, settings), await newQueue(t)];
    const [polling, blocked] = [gate(), gate()];
    const urls = await startProxy(t, async (exchange) => {
      if (exchange.path.endsWith(`/${queue.name}/leases`)) {
        polling.open();
        await blocked;
      }
      await pass(exchange);
    });
    const worker = spawnWorker(urls, queue.name, { others: [other.name] });
    t.after(() => worker.kill());
    await polling;
    await other.enqueue('blockUntilFile', queue.name);
    await worker.printed('started');
    const job = await queue.enqueue('double', 1);
    blocked.open();
    await eventually(async () => (await job.status())?.startedAt);
    return { queue, worker, job, unblock: () => writeFileSync(queue.name, '') };
  }

  test('uses no attempt of a job that arrives while the event loop is blocked', async (t) => {
    const { job, unblock } = await leaseDuringBlock(t, { lease_ms: 3_000, max_attempts: 1 });
    await eventually(async () => (await job.status())?.state !== 'in_flight');
    unblock();
    assert.equal(await job.result(), 2);
  });

  timing('does not start a job that was cancelled while the event loop was blocked', async (t) => {
    const { queue, worker, job, unblock } = await leaseDuringBlock(t, {});
    await job.cancel();
    await sleep(300);
    unblock();
    await (await queue.enqueue('double', 1)).result();
    assert.ok(!worker.stdout.includes(job.id));
  });

  slow('starts jobs beside a handler that seldom yields', async (t) => {
    const queue = await newQueue(t);
    await queue.enqueue('seldomYields', queue.name);
    const worker = spawnWorker(URL, queue.name, { concurrency: 2 });
    t.after(() => worker.kill());
    await worker.printed('started');
    const job = await queue.enqueue('block', 0);
    await job.result({ timeoutMs: 60_000 });
  });

  slow('lets the lease of a blocking handler expire after its timeout, and names the cause', async (t) => {
    const queue = await newQueue(t, { lease_ms: 1_000 });
    await queue.enqueue('block', 4_000, { maxAttempts: 1, timeoutMs: 500 });
    const worker = spawnWorker(URL, queue.name);
    t.after(() => worker.kill());
    await worker.printed(`alter-queue ${queue.name} --lease`);
  });

  test('waits for a deleted queue instead of creating it again', async (t) => {
    const queue = await newQueue(t);
    queue.work({ a: () => 'ran' });
    await (await queue.enqueue('a')).result();
    await rest('DELETE', `/queues/${queue.name}`);
    await eventually(() => queue.log.some((line) => line.includes('will be retried')));
    await assert.rejects(queue.counts(), { code: 'UNKNOWN_QUEUE' });
    assert.equal(await (await queue.enqueue('a')).result(), 'ran');
  });
});
