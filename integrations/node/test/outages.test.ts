import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, gate, newQueue, range, URL, useBroker } from './support/broker.js';
import { eventually } from './support/processes.js';
import { pass, startProxy } from './support/proxy.js';

describe('a client behind a silent broker or a proxy', { concurrency: 4 }, () => {
  useBroker();

  test('ends every call at its deadline, also one that waits behind others', async (t) => {
    let requests = 0;
    const queue = connect(t, 'any', { urls: await startProxy(t, () => requests++), retryForMs: 300 });
    const calls = [
      queue.counts(),
      queue.batch().seal('a'),
      queue.job('a').result(),
      ...range(1_000).map(() => queue.job('a').status()),
      ...range(5_000).map(() => queue.enqueue('a')),
    ];
    const errors = await Promise.all(calls.map((call) => call.catch((error) => error)));
    assert.deepEqual(new Set(errors.map(({ code }) => code)), new Set(['CONNECTION_FAILED']));
    assert.doesNotMatch(errors.map(({ message }) => message).join(), /within (8|10)000 ms/);
    // With a period of its own, each waiting call would have sent a request.
    assert.ok(requests < 500, `${requests} requests`);
  });

  test("ends an enqueue at its deadline while a worker's request to create the queue hangs", async (t) => {
    const creating = gate();
    const urls = await startProxy(t, (exchange) =>
      exchange.body.includes('"jobs":true') ? creating.open() : pass(exchange),
    );
    const queue = connect(t, 'missing', { urls, retryForMs: 1_000 });
    queue.work({ a() {} }, { drainTimeoutMs: 0 });
    await creating;
    await assert.rejects(queue.enqueue('a'), ({ message }) => /within/.test(message) && !message.includes('20000'));
  });

  test('does not report a missing job for a signal to an older broker', async (t) => {
    const urls = await startProxy(t, (exchange) => {
      exchange.path = exchange.path.replace('/signal', '/unknown');
      return pass(exchange);
    });
    const job = await (await newQueue(t, {}, { urls })).enqueue('a');
    await assert.rejects(job.signal('go'), { code: 'UNSUPPORTED_VERSION', message: /0\.5\.0/ });
  });

  test('divides a short deadline among the brokers', async (t) => {
    const queue = await newQueue(t, {}, { urls: [await startProxy(t, () => {}), URL], retryForMs: 6_000 });
    assert.equal((await queue.enqueue('a')).created, true);
  });

  test('fails an older enqueue before the younger one in its request, and does not send it again', async (t) => {
    let down = true;
    const urls = await startProxy(t, (exchange) => (down ? exchange.response.writeHead(503).end() : pass(exchange)));
    const queue = await newQueue(t, {}, { urls, retryForMs: 6_000 });
    const first = assert.rejects(queue.enqueue('a'), { status: 503 });
    await sleep(1_000);
    const older = assert.rejects(queue.enqueue('a', 1, { id: 'older' }), { retriable: true });
    await sleep(3_500);
    const younger = queue.enqueue('a');
    await Promise.all([first, older]);
    await sleep(200); // an attempt that was in flight has failed by now
    down = false;
    await younger;
    assert.equal(await queue.job('older').status(), undefined);
  });

  test('stops a worker soon after its drain timeout', async (t) => {
    let silent = false;
    const queue = await newQueue(t, {}, { urls: await startProxy(t, (exchange) => silent || pass(exchange)) });
    const [started, finish] = [gate(), gate()];
    await queue.enqueue('a');
    const worker = queue.work({ a: () => finish }, { concurrency: 2 }).on('started', started.open);
    await started;
    silent = true;
    finish.open();
    await worker.stop({ drainTimeoutMs: 100 });
    assert.match(queue.log.join(), /was not confirmed\. No broker has responded within drainTimeoutMs/);
  });

  test("takes a proxy's final error for final, whatever its body", async (t) => {
    const replies = [
      [403, 'application/problem+json', '{"title":"Forbidden"}'],
      [400, 'text/html', '<h1>Bad Request</h1>'],
      [501, 'text/plain', ''],
      [200, 'application/json', '<html>'],
      [200, 'application/json', '{"login":"required"}'],
    ] as const;
    for (const [status, type, body] of replies) {
      let requests = 0;
      const urls = await startProxy(t, ({ response }) => {
        requests++;
        response.writeHead(status, { 'content-type': type }).end(body);
      });
      const queue = connect(t, 'any', { urls, retryForMs: 5_000 });
      await Promise.all(
        range(4).map(() => assert.rejects(queue.enqueue('a'), { code: 'BAD_RESPONSE', retriable: false })),
      );
      assert.equal(requests, 1, `${status} ${body}`);
    }
  });

  test('splits what a proxy finds too large, and drops a result that is too large alone', async (t) => {
    const urls = await startProxy(t, (exchange) =>
      exchange.body.length > 10_000 ? exchange.response.writeHead(413).end() : pass(exchange),
    );
    const queue = await newQueue(t, {}, { urls });
    await queue.enqueueMany(range(200).map(() => ({ type: 'text', payload: 1_000 })));
    await assert.rejects(queue.enqueue('text', 'x'.repeat(20_000)), { status: 413, message: /proxy's limit/ });
    queue.work({ text: ({ payload }) => 'x'.repeat(payload) }, { concurrency: 50 });
    await assert.rejects((await queue.enqueue('text', 20_000)).result(), /not stored: a proxy rejected it/);
    await eventually(async () => (await queue.counts()).completed === 201);
  });
});
