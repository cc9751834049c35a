import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { EnqueuedJob, EnqueueManyError, JobCancelledError, PermanentError, Queue, TimeoutError } from 'gq-jobs';
import { BOOTSTRAP, collect, connect, gate, newQueue, range, rest, URL, useBroker } from './support/broker.js';
import { slow } from './support/marks.js';
import { eventually, Process, run } from './support/processes.js';
import { pass, startProxy } from './support/proxy.js';

describe('a client', { concurrency: 4 }, () => {
  useBroker();

  test('creates a missing queue once, unless that is turned off', async (t) => {
    await assert.rejects(connect(t, 'fresh', { create: false }).enqueue('a'), { code: 'UNKNOWN_QUEUE' });
    const queue = connect(t, 'fresh');
    await Promise.all([queue.enqueue('a'), queue.enqueue('a')]);
    assert.deepEqual(queue.log, ['Created the job queue fresh with 6 partitions.']);
    assert.equal((await queue.counts()).pending, 2);
  });

  test('recreates a deleted queue on its old topic', async (t) => {
    const queue = await newQueue(t);
    await queue.enqueue('a');
    await rest('DELETE', `/queues/${queue.name}`);
    const job = await queue.enqueue('a');
    queue.work({ a: () => 'ran' });
    assert.equal(await job.result(), 'ran');
  });

  test('stores JSON text and bytes, and reads them back', async (t) => {
    const queue = await newQueue(t);
    queue.work({ echo: ({ payload }) => payload, hex: ({ bytes }) => Buffer.from(bytes).toString('hex') });
    for (const value of ['ada', '', '42', 0, false, [1, null], { name: 'Zoë 🦉\n"' }, '\ud800', undefined]) {
      const job = await queue.enqueue('echo', value);
      assert.deepEqual(await job.result(), value);
      assert.equal(
        (await rest('GET', `/queues/${queue.name}/jobs/${job.id}`)).payload?.data || undefined,
        JSON.stringify(value),
      );
    }
    assert.equal(await (await queue.enqueue('echo', null)).result(), undefined);
    const binary = await queue.enqueue('hex', Uint8Array.of(1, 0xff, 0).subarray(1));
    assert.equal(await binary.result(), 'ff00');
    assert.equal(await (await queue.enqueue('hex', Uint8Array.of(0xff).buffer)).result(), 'ff');
    await assert.rejects(async () => queue.enqueue('echo', new Map([['a', 1]])), /a value that JSON can represent/);
    assert.deepEqual((await binary.status())?.payload, Buffer.of(0xff, 0));
  });

  test('rejects what JSON would empty, at any depth', async (t) => {
    const queue = await newQueue(t);
    const opaque = [
      new Map([[1, 2]]),
      new Set([1]),
      new Error('no'),
      Promise.resolve(1),
      /a/,
      new URLSearchParams('a'),
    ];
    for (const value of [
      ...opaque,
      new ArrayBuffer(1),
      { toJSON: () => new Set([1]) },
      Number.NaN,
      Infinity,
      new Date('never'),
      () => 1,
      Symbol('a'),
      1n,
      Uint8Array.of(1),
      new (class {
        #cents = 5;
        get cents() {
          return this.#cents;
        }
      })(),
    ]) {
      await assert.rejects(async () => queue.enqueue('a', { to: [0, value] }), /payload\.to\[1\]: .*JSON can/s);
    }
    await assert.rejects(async () => queue.enqueue('a', Promise.resolve(1)), /payload: Promise/);
    const kept = await queue.enqueue('a', { at: new Date(0), empty: new (class {})(), omitted: undefined });
    assert.deepEqual((await kept.status())?.payload, { at: '1970-01-01T00:00:00.000Z', empty: {} });
  });

  test('keeps ids, keys and names as text in URLs', async (t) => {
    const queue = await newQueue(t);
    for (const id of ['a/b', '../cancel', '..', '.', 'a?key=b#c', '100% +é', 'a;b', 'a\\b', '🦉']) {
      const job = await queue.enqueue('a', 1, { id, key: `${id}&x=1` });
      await job.cancel();
      const status = await job.status();
      assert.deepEqual([status?.id, status?.key, status?.state], [id, `${id}&x=1`, 'cancelled']);
      await queue.batch(id).enqueue('a');
      assert.equal((await queue.batch(id).status())?.open, 1);
    }
  });

  test('enqueues an id once, and replaces only a cancelled job', async (t) => {
    const queue = await newQueue(t);
    const jobs = await Promise.all(range(3).map((n) => queue.enqueue('a', n, { id: 'same' })));
    assert.deepEqual(
      jobs.map(({ created }) => created),
      [true, false, false],
    );
    await queue.job('same').cancel();
    await queue.job('same').cancel();
    await assert.rejects(queue.job('same').result(), JobCancelledError);
    assert.equal((await queue.enqueue('a', 9, { id: 'same', replace: true })).created, true);
    assert.equal((await queue.job('same').status())?.payload, 9);
    assert.equal(await queue.job('other').status(), undefined);
  });

  test('coalesces concurrent enqueues in order, and fails only the invalid ones', async (t) => {
    let requests = 0;
    const urls = await startProxy(t, (exchange) => {
      requests++;
      return pass(exchange);
    });
    const queue = await newQueue(t, {}, { urls });
    await Promise.all(range(2_500).map((n) => queue.enqueue('a', n, { id: `${n}` })));
    assert.equal(requests, 3);
    assert.deepEqual(
      (await collect(queue.list({ order: 'oldest' }))).map(({ id }) => Number(id)),
      range(2_500),
    );

    const circular: Record<string, unknown> = {};
    circular.self = circular;
    await Promise.all([
      queue.enqueue('b'),
      assert.rejects(queue.enqueue('b', 1, { id: 'x'.repeat(256) }), { code: 'INVALID_REQUEST', message: /^id: / }),
      queue.enqueue('b'),
      assert.rejects(queue.enqueue('b', 'x'.repeat(1_500_000)), { code: 'MESSAGE_TOO_LARGE' }),
      assert.rejects(queue.enqueue('b', 1, { headers: { 'gq-id': 'x' } }), { code: 'INVALID_REQUEST' }),
      assert.rejects(queue.enqueue('b', 1, { headers: new Map([['a', 'b']]) as never }), /^TypeError: headers: /),
      assert.rejects(queue.enqueue('b', circular), TypeError),
      assert.rejects(
        queue.enqueue('b', () => 1),
        TypeError,
      ),
      queue.enqueue('b'),
    ]);
    assert.equal((await queue.counts()).pending, 2_503);
  });

  test('rejects a payload that is ten times the limit of a request', async (t) => {
    const queue = await newQueue(t);
    const [huge, small] = [queue.enqueue('a', 'x'.repeat(40 << 20)), queue.enqueue('a')];
    await assert.rejects(huge, { status: 413, retriable: false });
    assert.equal((await small).created, true);
  });

  slow('enqueues more jobs and bytes than a request holds, and reports each failure', async (t) => {
    const queue = await newQueue(t);
    const jobs = await queue.enqueueMany(range(10_000).map((n) => ({ type: 'a', id: `${n}` })));
    assert.deepEqual(
      jobs.map(({ id }) => Number(id)),
      range(10_000),
    );
    await queue.enqueueMany(range(12).map(() => ({ type: 'a', payload: 'é'.repeat(400_000) })));
    assert.deepEqual(await queue.enqueueMany([]), []);
    const error = await queue.enqueueMany([{ type: 'a' }, { type: 'a', priority: 10 }, { type: 'a' }]).catch((e) => e);
    assert.ok(error instanceof EnqueueManyError);
    assert.match(error.message, /^1 of 3 jobs failed to enqueue. Job 1: priority: 10/);
    assert.deepEqual(
      error.outcomes.map((outcome) => outcome instanceof EnqueuedJob),
      [true, false, true],
    );
    assert.equal((await queue.counts()).pending, 10_014);
  });

  test('stores a job once if its response is lost, but does not fire a schedule twice', async (t) => {
    const seen = new Set<string>();
    const urls = await startProxy(t, async ({ path, forward, response }) => {
      const respond = await forward();
      if (seen.has(path)) respond();
      else response.destroy();
      seen.add(path);
    });
    const queue = await newQueue(t, {}, { urls });
    assert.equal((await queue.enqueue('a')).created, false);
    await queue.schedules.put('yearly', { cron: '0 0 1 1 *', type: 'a' });
    await assert.rejects(queue.schedules.fire('yearly'), { code: 'CONNECTION_FAILED', outcomeUnknown: true });
    assert.equal((await queue.counts()).pending, 2);
  });

  slow('leaves a broker that hangs, and stays with the next one', async (t) => {
    let hung = 0;
    const queue = await newQueue(t, {}, { urls: [await startProxy(t, () => hung++), URL] });
    await queue.enqueue('a');
    await queue.enqueue('a');
    assert.equal(hung, 1);
  });

  test('does not retry before Retry-After, and names the setting when no broker responds', async (t) => {
    let requests = 0;
    const busy = await startProxy(t, ({ response }) => {
      requests++;
      response.writeHead(429, { 'retry-after': '3600' }).end();
    });
    await assert.rejects(connect(t, 'any', { urls: busy }).enqueue('a'), { status: 429, retryAfterMs: 3_600_000 });
    assert.equal(requests, 1);

    const broken = connect(t, 'any', {
      urls: await startProxy(t, ({ response }) => response.destroy()),
      retryForMs: 100,
    });
    await assert.rejects(broken.enqueue('a'), { code: 'CONNECTION_FAILED', message: /GQ_HTTP_URL/ });
    const error = await broken.enqueueMany(range(5_000).map(() => ({ type: 'a' }))).catch((e) => e);
    assert.match(error.message, /^5000 of 5000 jobs failed/);
  });

  test('rejects invalid settings and options', async (t) => {
    const queue = connect(t, 'unused');
    assert.throws(() => new Queue('a', { urls: '127.0.0.1:8081' }), /GQ_HTTP_URL/);
    assert.throws(() => new Queue('a', { urls: 'http://broker.example', token: 't' }), /unencrypted/);
    assert.throws(() => new Queue('a', { urls: URL, tls: {} }), /https/);
    assert.throws(() => new Queue('a', { urls: 'https://broker.example', tls: { ca: 'ca.crt' } }), /PEM/);
    assert.throws(() => queue.work({}), /handlers/);
    assert.throws(() => queue.work({ a() {} }, { concurrency: 0 }), /concurrency: 0/);
    await assert.rejects(queue.enqueue('a', 1, { attempts: 3 } as object), /option: 'attempts'.*maxAttempts/);
    await assert.rejects(queue.enqueue('a', 1, { delayMs: Number.NaN }), /delayMs: NaN/);
    await assert.rejects(queue.enqueue('a', 1, { runAt: new Date('never') }), /runAt/);
    await assert.rejects(connect(t, 'no spaces').enqueue('a'), { status: 400 });
  });

  test('delays, runs, retries and lists jobs', async (t) => {
    const queue = await newQueue(t);
    const runAt = new Date(Date.now() + 3_600_000);
    const job = await queue.enqueue('a', 1, { runAt });
    assert.deepEqual((await job.status())?.dueAt, runAt);
    await assert.rejects(job.result({ timeoutMs: 50 }), TimeoutError);
    await assert.rejects(job.result({ signal: AbortSignal.timeout(50) }), { name: 'TimeoutError' });
    let broken = true;
    queue.work({
      a() {
        if (broken) throw new PermanentError('broken');
        return 'repaired';
      },
    });
    await job.runNow();
    await assert.rejects(job.result(), { name: 'JobFailedError', message: /PermanentError: broken/ });
    assert.deepEqual(
      (await collect(queue.list({ state: 'dead' }))).map(({ id }) => id),
      [job.id],
    );
    broken = false;
    await job.retry();
    assert.equal(await job.result(), 'repaired');
    await assert.rejects(job.cancel(), { code: 'CONFLICT' });
    const status = await job.status();
    assert.ok(status?.enqueuedAt && status.startedAt && status.endedAt);
    assert.equal(status.dueAt, undefined);
  });

  slow('waits for many results over few connections', async (t) => {
    const sockets = new Set<unknown>();
    const urls = await startProxy(t, (exchange) => {
      sockets.add(exchange.response.socket);
      return pass(exchange);
    });
    const queue = await newQueue(t, {}, { urls });
    const jobs = await queue.enqueueMany(range(640).map((payload) => ({ type: 'a', payload })));
    const results = Promise.all(jobs.map((job) => job.result()));
    await assert.rejects(queue.job(String(jobs[0]?.id)).result({ timeoutMs: 1 }), TimeoutError);
    connect(t, queue.name).work({ a: ({ payload }) => payload });
    assert.deepEqual(await results, range(640));
    assert.ok(sockets.size < 200, `${sockets.size} connections`);
  });

  test("applies a job's own backoff and time to live", async (t) => {
    const queue = await newQueue(t);
    const expiring = await queue.enqueue('unhandled', 1, { ttlMs: 1 });
    const failing = await queue.enqueue('a', 1, { backoffMs: [1, 3_600_000] });
    queue.work({ a: () => assert.fail('no') });
    await eventually(async () => Number((await failing.status())?.dueAt) > Date.now() + 3_000_000);
    assert.equal((await failing.status())?.attempts, 2);
    queue.work({ unhandled: () => 'ran' });
    await assert.rejects(expiring.result(), { name: 'JobFailedError' });
    await assert.rejects(queue.enqueue('a', 1, { backoffMs: [] }), /backoffMs: \[\]/);
    await assert.rejects(queue.enqueue('a', 1, { backoffMs: Number.NaN }), /backoffMs: NaN/);
  });

  test('changes the settings of a queue, which it creates, and pauses it', async (t) => {
    const queue = connect(t, 'configured');
    const changes = { leaseMs: 20_000, maxAttempts: 3, backoffMs: [5, 7], holdMs: 60_000, keyRate: '100/s' };
    const initial = await queue.configure({});
    await queue.configure(changes);
    await queue.pause();
    assert.deepEqual(await queue.settings(), { ...initial, ...changes, paused: true });
    const job = await queue.enqueue('a');
    assert.deepEqual((await rest('POST', '/queues/configured/leases', { worker: 'probe' })).items, []);
    await queue.resume();
    queue.work({ a: () => 'ran' });
    assert.equal(await job.result(), 'ran');
    await assert.rejects(queue.configure({ rate: 'fast' }), { status: 400 });
    await assert.rejects(queue.configure({ runningMax: Infinity }), /runningMax: Infinity/);
  });

  test('manages a schedule', async (t) => {
    const queue = connect(t, 'scheduled');
    const { schedules } = queue;
    await schedules.put('report', {
      cron: '0 3 1 1 *',
      zone: 'Europe/Berlin',
      type: 'a',
      payload: 7,
      skipIfOpen: true,
    });
    const paused = await schedules.pause('report');
    assert.deepEqual([paused.paused, paused.nextAt, paused.zone], [true, undefined, 'Europe/Berlin']);
    const { lastJobId } = await schedules.fire('report');
    assert.ok((await schedules.fire('report')).lastSkippedAt);
    assert.equal((await queue.counts()).pending, 1);
    const fired = gate();
    queue.work({ a: ({ payload }) => payload + 1, b: () => fired.open() });
    assert.equal(await queue.job(String(lastJobId)).result(), 8);
    assert.ok((await schedules.resume('report')).nextAt);
    await schedules.put('often', { everyMs: 1_000, type: 'b' });
    await fired;
    assert.deepEqual(
      (await collect(schedules.list())).map(({ name }) => name),
      ['often', 'report'],
    );
    await schedules.delete('often');
    await schedules.delete('often');
    assert.equal(await schedules.get('often'), undefined);
    await assert.rejects(schedules.put('bad', { cron: 'daily', type: 'a' }), { status: 400 });
  });

  test("runs a batch's completion job with the counts, after a member that a member has added", async (t) => {
    const queue = await newQueue(t);
    const batch = queue.batch('import');
    assert.equal(await batch.status(), undefined);
    const members = batch.enqueueMany([{ type: 'fail' }, { type: 'unhandled', id: 'cancelled' }, { type: 'spawn' }]);
    const completion = await batch.seal('summary', 'mail me');
    await members;
    assert.equal((await batch.seal('summary', 'mail me')).created, false);
    const waiting = await batch.status();
    assert.deepEqual(
      [waiting?.open, waiting?.completion?.afterBatch, waiting?.completion?.dueAt],
      [3, 'import', undefined],
    );
    await queue.job('cancelled').cancel();
    queue.work({
      ok() {},
      fail: () => Promise.reject(new PermanentError('no')),
      spawn: (job) => queue.batch(job.batch).enqueue('ok'),
      summary: ({ payload, batchResult }) => ({ payload, ...batchResult }),
    });
    assert.deepEqual(await completion.result(), {
      payload: 'mail me',
      batch: 'import',
      completed: 2,
      dead: 1,
      cancelled: 1,
    });
  });

  slow('exchanges jobs with the CLI in both directions', async (t) => {
    const queue = await newQueue(t);
    const jobs = (args: string[], input?: string) =>
      run('bin/gq', ['jobs', ...args, '--queue', queue.name], BOOTSTRAP, input);
    const lines = [
      '{"id": "object", "type": "greet", "payload": {"name": "ada"}}',
      '{"id": "text", "payload": "plain text"}',
    ];
    await jobs(['enqueue'], lines.join('\n'));
    const outgoing = await queue.enqueue('shout', { name: 'grace' });
    queue.work({ greet: ({ payload }) => ({ hello: payload.name }), '': ({ payload }) => payload.length });
    assert.equal((await jobs(['wait', 'object'])).trim(), '{"hello":"ada"}');
    assert.equal(await queue.job('text').result(), 10);
    await jobs(['run', '--type', 'shout', '--max', '1', '--exec', 'tr a-z A-Z']);
    assert.deepEqual(await outgoing.result(), { NAME: 'GRACE' });
  });

  test('works from CommonJS, and lets an idle process exit', async (t) => {
    const queue = await newQueue(t);
    let closed = false;
    // The proxy asks the client to keep its connection for longer than the test waits, so only an exit closes it.
    const url = await startProxy(t, (exchange) => {
      exchange.response.setHeader('keep-alive', 'timeout=3600').socket?.on('close', () => {
        closed = true;
      });
      return pass(exchange);
    });
    const program = new Process(process.execPath, ['support/commonjs.cjs', queue.name], { GQ_HTTP_URL: url });
    t.after(() => program.kill());
    await eventually(() => closed);
    assert.deepEqual([await program.exited, program.stdout], [0, 'from-commonjs\n']);
  });

  test('stores the enqueues in flight when it is closed, and rejects later calls', async (t) => {
    const queue = await newQueue(t);
    const enqueued = queue.enqueue('a');
    await queue.close();
    assert.equal((await enqueued).created, true);
    await assert.rejects(queue.enqueue('a'), { code: 'CLOSED' });
  });
});
