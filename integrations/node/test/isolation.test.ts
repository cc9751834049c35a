import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { availableParallelism } from 'node:os';
import { describe, test } from 'node:test';
import { type JobHandle, PermanentError, ResultDroppedError } from 'gq-jobs';
import { URL as BROKER, gate, newQueue, range, recordEvents, useBroker } from './support/broker.js';
import { timing } from './support/marks.js';
import { eventually, isAlive, spawnWorker } from './support/processes.js';

const HANDLERS = new URL('./support/handlers.js', import.meta.url);
const progressOf = (job: JobHandle) => eventually(async () => (await job.status())?.progress);

describe('handlers in a module', { concurrency: 4 }, () => {
  useBroker();

  for (const isolation of ['process', 'thread'] as const) {
    const one = { isolation, concurrency: 1 };

    test(`receive the job in a ${isolation}, and return every kind of outcome`, async (t) => {
      const queue = await newQueue(t);
      const errors: unknown[] = [];
      queue
        .work(HANDLERS, one)
        .use(async (job, next) =>
          job.type === 'fields' ? Object.assign(Object(await next()), { seen: true }) : next(),
        )
        .on('failed', (_, error) => errors.push(error));
      const fields = { id: 'one', key: 'ada', headers: { tenant: 'acme' } };
      assert.deepEqual(await (await queue.enqueue('fields', [1], fields)).result(), {
        ...fields,
        queue: queue.name,
        attempt: 1,
        payload: [1],
        seen: true,
      });
      const where = await (await queue.enqueue('where')).result();
      assert.equal(where.startsWith(`${process.pid}/`), isolation === 'thread');
      assert.equal(await (await queue.enqueue('wrapped')).result(), where);
      await assert.rejects((await queue.enqueue('map')).result(), ResultDroppedError);
      await assert.rejects((await queue.enqueue('throws', 'permanent')).result(), /PermanentError: no/);
      assert.deepEqual([errors.length, errors[0] instanceof PermanentError], [1, true]);
      await assert.rejects(
        (await queue.enqueue('throws', 'mail', { maxAttempts: 1 })).result(),
        /MailError: bounced\n +at .*handlers\.[jt]s.*Caused by: RangeError: no route/s,
      );
      for (const [payload, attempts] of [
        ['retry', 1],
        ['snooze', 0],
      ] as const) {
        const job = await queue.enqueue('throws', payload);
        await eventually(async () => Number((await job.status())?.dueAt) > Date.now() + 3_000_000);
        assert.equal((await job.status())?.attempts, attempts);
      }
    });

    test(`are killed in a ${isolation} at their timeout, before the retry starts`, async (t) => {
      const queue = await newQueue(t);
      // The second worker could start the retry at any time.
      for (const _ of range(2)) queue.work(HANDLERS, one);
      const job = await queue.enqueue('compute', queue.name, { timeoutMs: 500, maxAttempts: 2 });
      await assert.rejects(job.result(), /TimeoutError/);
      const written = readFileSync(queue.name, 'utf8');
      assert.match(written, /^(1\n)+(2\n)+$/);
      await assert.rejects(
        (await queue.enqueue('cleansUp', `${queue.name}.reason`, { timeoutMs: 500, maxAttempts: 1 })).result(),
      );
      assert.equal(readFileSync(`${queue.name}.reason`, 'utf8'), 'TimeoutError');
      assert.equal(readFileSync(queue.name, 'utf8'), written);
    });

    test(`report progress from a blocked ${isolation}, and are killed on cancellation`, async (t) => {
      const queue = await newQueue(t, { lease_ms: 3_000 });
      queue.work(HANDLERS, one);
      const job = await queue.enqueue('compute', queue.name);
      const where = await progressOf(job);
      await job.cancel();
      assert.notEqual(await (await queue.enqueue('where')).result(), where);
    });

    test(`fail only the attempt that crashes its ${isolation}`, async (t) => {
      const queue = await newQueue(t, { max_attempts: 1 });
      queue.work(HANDLERS, one);
      const crashes = { exit: /exited with code 3/, uncaught: /Caused by: SyntaxError/, kill: /killed by SIGKILL/ };
      for (const [how, cause] of Object.entries(crashes).slice(0, isolation === 'thread' ? 2 : 3)) {
        const [crash, next] = await Promise.all([queue.enqueue('crash', how), queue.enqueue('where')]);
        await assert.rejects(crash.result(), cause);
        await next.result();
      }
    });
  }

  test('use no attempt of a job whose child dies or hangs before starting it', async (t) => {
    const queue = await newQueue(t, { max_attempts: 1 });
    const events = recordEvents(queue.work(HANDLERS, { concurrency: 1 }));
    await (await queue.enqueue('leaves', queue.name)).result();
    const afterDeath = await queue.enqueue('where');
    await eventually(() => events.length === 3);
    writeFileSync(`${queue.name}.end`, '');
    await afterDeath.result();

    await (await queue.enqueue('leaves', 'never')).result();
    events.length = 0;
    await (await queue.enqueue('where', 1, { timeoutMs: 1_000 })).result();
    assert.deepEqual(events.slice(0, 3), ['started', 'released', 'started']);
  });

  timing('keep a short lease until they are killed', async (t) => {
    const queue = await newQueue(t, { lease_ms: 1_000 });
    queue.work(HANDLERS, { concurrency: 1 });
    const job = await queue.enqueue('compute', queue.name, { timeoutMs: 900, maxAttempts: 1 });
    await assert.rejects(job.result(), /TimeoutError/);
  });

  test('get another thread while one is stuck in a native call', async (t) => {
    const queue = await newQueue(t);
    t.after(() => writeFileSync(`${queue.name}.end`, ''));
    queue.work(HANDLERS, { isolation: 'thread', concurrency: 1 });
    const job = await queue.enqueue('native', queue.name, { timeoutMs: 500, maxAttempts: 1 });
    await assert.rejects(job.result(), /TimeoutError/);
    await (await queue.enqueue('where')).result({ timeoutMs: 30_000 });
  });

  test('are killed if middleware gives up on them', async (t) => {
    const queue = await newQueue(t, { max_attempts: 1 });
    const impatient = gate();
    queue
      .work(HANDLERS, { concurrency: 1 })
      .use((job, next) =>
        job.type === 'compute' ? Promise.race([next(), impatient.then(() => assert.fail('too slow'))]) : next(),
      );
    const job = await queue.enqueue('compute', queue.name);
    const pid = Number.parseInt(String(await progressOf(job)), 10);
    impatient.open();
    await assert.rejects(job.result(), /too slow/);
    assert.equal(isAlive(pid), false);
    await (await queue.enqueue('where')).result();
  });

  test('run on every processor by default', async (t) => {
    const queue = await newQueue(t);
    queue.work(HANDLERS);
    const jobs = await queue.enqueueMany(
      range(availableParallelism()).map(() => ({ type: 'compute', payload: queue.name })),
    );
    const places = await Promise.all(jobs.map(progressOf));
    writeFileSync(`${queue.name}.end`, '');
    assert.equal(new Set(places).size, jobs.length);
  });

  test('load from CommonJS, and end with a worker that stops', async (t) => {
    const queue = await newQueue(t);
    queue.work('support/handlers-commonjs.cjs', { isolation: 'thread', concurrency: 1 });
    assert.equal(await (await queue.enqueue('double', 21)).result(), 42);
    const worker = queue.work(HANDLERS, { concurrency: 1 });
    const job = await queue.enqueue('spawns');
    const pids = (await progressOf(job)) as number[];
    assert.deepEqual(pids.map(isAlive), [true, true]);
    await worker.stop({ drainTimeoutMs: 0 });
    await eventually(() => !pids.some(isAlive));
    const status = await job.status();
    assert.deepEqual([status?.state, status?.attempts], ['pending', 0]);
  });

  test('are drained if every process is signalled, and do not outlive a killed worker', async (t) => {
    const queue = await newQueue(t);
    const options = { module: HANDLERS, concurrency: 1 };
    const drained = spawnWorker(BROKER, queue.name, options);
    t.after(() => drained.kill());
    const job = await queue.enqueue('compute', queue.name);
    const pid = Number.parseInt(String(await progressOf(job)), 10);
    process.kill(pid, 'SIGTERM');
    drained.child.kill('SIGTERM');
    await drained.printed('is finishing');
    writeFileSync(`${queue.name}.end`, '');
    assert.deepEqual([await drained.exited, (await job.status())?.state, isAlive(pid)], [0, 'completed', false]);

    const killed = spawnWorker(BROKER, queue.name, options);
    t.after(() => killed.kill());
    const pids = (await progressOf(await queue.enqueue('spawns'))) as number[];
    killed.child.kill('SIGKILL');
    await eventually(() => !pids.some(isAlive));
  });

  test("name the remedy if a bundle lacks the package's files, where other handlers still run", async (t) => {
    cpSync('node_modules/gq-jobs', 'node_modules/bundled', {
      recursive: true,
      filter: (file) => !/-main\./.test(file),
    });
    const bundled: typeof import('gq-jobs') = createRequire(import.meta.url)('bundled');
    const queue = new bundled.Queue((await newQueue(t)).name, { urls: BROKER, logger: { info() {}, warn() {} } });
    t.after(() => queue.close());
    await assert.rejects(queue.work(HANDLERS).done, /leave gq-jobs external/);
    queue.work({ a: () => 'ran' });
    assert.equal(await (await queue.enqueue('a')).result(), 'ran');
  });

  test('stop the worker with the reason if they cannot be loaded, and lease nothing', async (t) => {
    const queue = await newQueue(t);
    const job = await queue.enqueue('where');
    writeFileSync('named.mjs', 'export function where() {}');
    writeFileSync('recursive.mjs', "import { Queue } from 'gq-jobs'; new Queue().work(import.meta.url);");
    const reasons = { missing: /Cannot find module/, named: /default export: undefined/, recursive: /another file/ };
    for (const [name, reason] of Object.entries(reasons)) {
      await assert.rejects(queue.work(`${name}.mjs`, { concurrency: 1 }).done, reason);
    }
    assert.equal((await job.status())?.startedAt, undefined);
    assert.throws(() => queue.work({ where() {} }, { isolation: 'thread' }), /a module's path or URL/);
  });
});
