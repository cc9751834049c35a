import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { EnqueuedJob, JobTypeConflictError } from 'gq-jobs';
import { connect, newQueue, rest, URL, useBroker } from './support/broker.js';
import { encoder } from './support/encoder.js';
import { pass, startProxy } from './support/proxy.js';

/** Enqueues a job as another client does, from the source of its fields. */
async function enqueueRaw(queue: string, fields: string, headers: object = {}): Promise<string> {
  const request = { method: 'POST', headers: { 'content-type': 'application/json', ...headers } };
  const response = await fetch(`${URL}/api/v1/queues/${queue}/jobs`, { ...request, body: `{"type":"a",${fields}}` });
  return ((await response.json()) as { id: string }).id;
}

describe('payloads and results', { concurrency: 4 }, () => {
  useBroker();

  test('arrive with the type and the digits that another client has sent', async (t) => {
    const queue = await newQueue(t);
    const received = new Map<string, unknown>();
    queue.work({ a: ({ id, payload }) => void received.set(id, payload) });
    const released = { 'user-agent': 'Python/3.11 aiohttp/3.9' };
    const cases: [string, unknown, object?][] = [
      ...['10115', '1e3', 'null', '', '{"a":1}'].map((text): [string, unknown] => [
        `"payload":${JSON.stringify(text)}`,
        text,
      ]),
      ['"payload":10115', 10115],
      ['"payload_base64":"NDI="', Buffer.from('42')],
      ['"payload_base64":""', Buffer.alloc(0)],
      ['"payload":"10115"', 10115, released],
      ['"payload":"plain"', 'plain', released],
      ['"payload":12345678901234567890', 12345678901234567890n],
      [
        String.raw`"payload":{"a\" 12345678901234567890":[9007199254740991,-9007199254740993,0.12345678901234567,1e21]}`,
        { 'a" 12345678901234567890': [9007199254740991, -9007199254740993n, 0.12345678901234566, 1e21] },
      ],
    ];
    for (const [fields, expected, headers] of cases) {
      const job = queue.job(await enqueueRaw(queue.name, fields, headers));
      await job.result();
      assert.deepEqual([received.get(job.id), (await job.status())?.payload], [expected, expected], fields);
    }
  });

  test('are marked, and keep large numbers and bigints apart', async (t) => {
    const queue = await newQueue(t);
    queue.work({ echo: ({ payload }) => payload });
    const payload = [2n ** 64n + 1n, 2 ** 64, -1e300, '18446744073709551617'];
    const job = await queue.enqueue('echo', payload);
    assert.deepEqual(await job.result(), payload);
    const stored = await rest('GET', `/queues/${queue.name}/jobs/${job.id}`);
    assert.deepEqual([stored.payload_format, stored.result_format], ['json', undefined]);
    assert.equal(stored.result, '[18446744073709551617,1.8446744073709552e+19,-1e+300,"18446744073709551617"]');
  });

  test("keep another worker's text result a string", async (t) => {
    const queue = await newQueue(t);
    const job = await queue.enqueue('a');
    const { items } = await rest('POST', `/queues/${queue.name}/leases`, { worker: 'other', wait_ms: 30_000 });
    await rest('POST', `/queues/${queue.name}/leases/${items[0].lease}/complete`, { result: '10115' });
    assert.equal(await job.result(), '10115');
  });

  test('that are bytes become a text result, whatever they contain', async (t) => {
    const queue = await newQueue(t);
    queue.work({ local: ({ payload }) => payload });
    queue.work('support/handlers.js', { isolation: 'thread', concurrency: 1 }).use((_, next) => next());
    for (const type of ['local', 'echoes']) {
      for (const text of ['10115', '{"a":1}', 'null', 'é']) {
        assert.equal(await (await queue.enqueue(type, Buffer.from(text))).result(), text);
      }
      await assert.rejects((await queue.enqueue(type, Buffer.of(255))).result(), /valid UTF-8/);
    }
  });

  test("are rejected if they are a library's promise or query that was not awaited", async (t) => {
    class Query {
      table = 'users';
      // biome-ignore lint/suspicious/noThenProperty: it stands for the query of an ORM.
      then() {}
    }
    const queue = await newQueue(t);
    const promise = Object.assign(new Query(), { toJSON: () => ({ isFulfilled: false }) });
    for (const user of [new Query(), promise]) await assert.rejects(queue.enqueue('a', { user }), /payload\.user: /);
    await assert.rejects(connect(t, queue.name, { encoder }).enqueue('a', new Query()), /awaited/);
  });

  test('fail a job whose JSON does not parse, without calling its handler', async (t) => {
    const queue = await newQueue(t);
    queue.work({ a: () => 'ran' });
    const job = queue.job(await enqueueRaw(queue.name, '"payload":"{oops"', { 'gq-job-format': 'json' }));
    await assert.rejects(job.result(), /is dead: PermanentError: The payload is marked as json/);
    const status = await job.status();
    assert.equal(status?.attempts, 1);
    assert.throws(() => status?.payload, /marked as json/);
  });

  test("pass through the application's encoder, also in a child", async (t) => {
    const queue = await newQueue(t, {}, { encoder });
    queue.work({ echo: ({ payload }) => payload instanceof Set && payload });
    queue.work('support/handlers.js', { isolation: 'thread', concurrency: 1 });
    assert.deepEqual(await (await queue.enqueue('echo', new Set([1]))).result(), new Set([1]));
    assert.deepEqual(await (await queue.enqueue('double', new Set([1]))).result(), new Set([2]));
    await assert.rejects(queue.work('support/handlers-commonjs.cjs', { concurrency: 1 }).done, /must export it/);
    const broken = connect(t, queue.name, { encoder: { ...encoder, stringify: String } });
    await assert.rejects(broken.enqueue('echo', {}), /'\[object Object\]' \(expected: JSON\)/);
  });

  test("are read as plain JSON if the application's encoder finds nothing in them", async (t) => {
    const envelope = {
      stringify: (json: unknown) => JSON.stringify({ json }),
      parse: (text: string) => JSON.parse(text).json,
    };
    const queue = await newQueue(t, {}, { encoder: envelope });
    queue.work({ a: ({ payload }) => payload });
    assert.deepEqual(await queue.job(await enqueueRaw(queue.name, '"payload":{"to":"ada"}')).result(), { to: 'ada' });
  });

  test('name the true reason of a dropped result', async (t) => {
    const queue = await newQueue(t);
    queue.work({ a: () => ({ seen: new Set([1]) }) });
    const job = await queue.enqueue('a');
    await assert.rejects(job.result(), { name: 'ResultDroppedError', message: /not stored: result\.seen: Set/ });
    assert.match(String((await job.status())?.resultDroppedReason), /^result\.seen: Set/);
  });

  test('are dropped by padding if the broker rejects the reason, without losing other outcomes', async (t) => {
    // The unknown name provokes the response of a broker that does not know the field.
    const urls = await startProxy(t, async (exchange) => {
      exchange.body = exchange.body.replaceAll('"result_dropped"', '"result_unknown"');
      await pass(exchange);
    });
    const queue = await newQueue(t, {}, { urls });
    const jobs = await queue.enqueueMany([0, 1, 0].map((payload) => ({ type: 'a', payload })));
    queue.work({ a: ({ payload }) => (payload ? new Set() : 'kept') }, { concurrency: 3 });
    const results = await Promise.all(jobs.map((job) => job.result().catch((error) => error.name)));
    assert.deepEqual(results, ['kept', 'ResultDroppedError', 'kept']);
  });

  test('of another type are not mistaken for those of a job with the same id', async (t) => {
    const queue = await newQueue(t);
    await queue.enqueueMany([
      { type: 'charge', id: 'order' },
      { type: '', id: 'untyped' },
    ]);
    const conflict = { name: 'JobTypeConflictError', id: 'order', type: 'ship', knownType: 'charge' };
    await assert.rejects(queue.enqueue('ship', 1, { id: 'order' }), conflict);
    await queue.batch('all').seal('report');
    await assert.rejects(queue.batch('all').seal('other'), JobTypeConflictError);
    const ids = ['untyped', 'new', 'order'];
    const { outcomes } = await queue.enqueueMany(ids.map((id) => ({ type: 'charge', id }))).catch((error) => error);
    assert.deepEqual(
      outcomes.map((outcome: object) => outcome.constructor),
      [JobTypeConflictError, EnqueuedJob, EnqueuedJob],
    );
  });
});
