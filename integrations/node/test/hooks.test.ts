import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import { describe, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { context, SpanKind, SpanStatusCode } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { BasicTracerProvider, InMemorySpanExporter, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-base';
import { PermanentError, Snooze, TimeoutError } from 'gq-jobs';
import { tracing } from 'gq-jobs/opentelemetry';
import { gate, newQueue, range, recordEvents, useBroker } from './support/broker.js';
import { eventually } from './support/processes.js';

context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());

async function tracedQueue(t: TestContext, linksOnly = false) {
  const exporter = new InMemorySpanExporter();
  const tracerProvider = new BasicTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] });
  const queue = await newQueue(t, {}, { instrumentation: tracing({ tracerProvider, linksOnly }) });
  const spans = (name: string) => exporter.getFinishedSpans().filter((span) => span.name.startsWith(name));
  return { queue, spans, tracer: tracerProvider.getTracer('test') };
}

describe('the hooks of an attempt', { concurrency: 4 }, () => {
  useBroker();

  test('run middleware from the first to the last, which decides the outcome', async (t) => {
    const queue = await newQueue(t);
    const tenant = new AsyncLocalStorage<string>();
    queue
      .work({ a: () => tenant.getStore(), b: () => Promise.reject(new RangeError('no')) })
      .use(async (job, next) => `${job.queue}(${await next()})`)
      .use((job, next) => tenant.run(String(job.headers.tenant), next))
      .use((_, next) => next().catch((error) => Promise.reject(new PermanentError('translated', { cause: error }))));
    assert.equal(await (await queue.enqueue('a', 1, { headers: { tenant: 'acme' } })).result(), `${queue.name}(acme)`);
    const failing = await queue.enqueue('b');
    await assert.rejects(failing.result(), /PermanentError: translated.*Caused by: RangeError: no/s);
    assert.equal((await failing.status())?.attempts, 1);
  });

  test('show middleware the timeout of a handler that returns too late', async (t) => {
    const queue = await newQueue(t);
    const seen: unknown[] = [];
    queue.work({ a: ({ signal }) => once(signal, 'abort') }).use((_, next) => next().catch((e) => seen.push(e)));
    await assert.rejects((await queue.enqueue('a', 1, { timeoutMs: 500, maxAttempts: 1 })).result(), /TimeoutError/);
    assert.ok((await eventually(() => seen[0])) instanceof TimeoutError);
  });

  test('wait for the handler of middleware that does not return next()', async (t) => {
    const queue = await newQueue(t, { max_attempts: 1 });
    queue
      .work({
        slow: () => sleep(50, 'sent'),
        rejects: () => sleep(50).then(() => assert.fail('declined')),
        throws: () => assert.fail('declined'),
      })
      .use((_, next) => void next());
    assert.equal(await (await queue.enqueue('slow')).result(), 'sent');
    for (const type of ['rejects', 'throws']) await assert.rejects((await queue.enqueue(type)).result(), /declined/);
  });

  test('end each attempt with exactly one event, and snooze without using an attempt', async (t) => {
    const queue = await newQueue(t);
    let snoozes = 2;
    const worker = queue.work({
      poll({ attempt }) {
        if (snoozes-- > 0) throw new Snooze(20);
        return attempt;
      },
      fail: () => Promise.reject(new RangeError('no')),
      async wait({ signal, progress }) {
        const timer = setInterval(() => progress(Date.now()), 20); // makes the worker notice a cancellation soon
        await once(signal, 'abort');
        clearInterval(timer);
      },
    });
    const events = recordEvents(worker);
    assert.equal(await (await queue.enqueue('poll', 1, { maxAttempts: 1 })).result(), 1);
    assert.deepEqual(events.splice(0), ['started', 'snoozed 20', 'started', 'snoozed 20', 'started', 'completed 1']);
    await assert.rejects((await queue.enqueue('fail', 1, { maxAttempts: 1 })).result());
    await assert.rejects((await queue.enqueue('wait', 1, { maxAttempts: 1, timeoutMs: 10 })).result());
    assert.deepEqual(events.splice(0), ['started', 'failed RangeError', 'started', 'failed TimeoutError']);
    const cancelled = await queue.enqueue('wait');
    await eventually(() => events.length === 1);
    await cancelled.cancel();
    await queue.enqueue('wait');
    await eventually(() => events.length === 3);
    await worker.stop({ drainTimeoutMs: 0 });
    assert.deepEqual(events, ['started', 'failed JobCancelledError', 'started', 'released']);
  });

  test('keep a snoozed job scheduled until its delay ends', async (t) => {
    const queue = await newQueue(t);
    queue.work({ a: () => Promise.reject(new Snooze(3_600_000)) });
    const job = await queue.enqueue('a');
    assert.ok(Number(await eventually(async () => (await job.status())?.dueAt)) > Date.now() + 3_000_000);
    assert.throws(() => new Snooze(-1), /delayMs: -1/);
  });

  test('settle a job although its listeners, the logger and its error all throw', async (t) => {
    const lines: string[] = [];
    const log = (line: string) => {
      lines.push(line);
      if (line.startsWith('Attempt')) throw new Error('The logger has no request.');
    };
    const queue = await newQueue(t, {}, { logger: { info: log, warn: log } });
    const hostile = new Proxy(new Error('no'), { get: () => assert.fail('get'), has: () => assert.fail('has') });
    const removed = () => assert.fail('removed');
    const worker = queue
      .work({ a: ({ attempt }) => (attempt === 1 ? Promise.reject(hostile) : { kept: true }) })
      .on('started', () => assert.fail('at once'))
      .on('failed', (_, error) => Promise.reject(error))
      .on('completed', (_, result) => Object.assign(result as object, { kept: false }))
      .on('completed', removed)
      .off('completed', removed);
    assert.deepEqual(await (await queue.enqueue('a')).result(), { kept: true });
    assert.deepEqual(
      lines.flatMap((line) => /^A listener of '(\w+)'/.exec(line)?.[1] ?? []),
      ['started', 'failed', 'started'],
    );
    assert.throws(() => worker.on('complete' as 'completed', () => {}), /event: 'complete'.*completed/);
  });

  test('give listeners the context of their own attempt', async (t) => {
    const queue = await newQueue(t);
    const current = new AsyncLocalStorage<unknown>();
    const seen: unknown[] = [];
    const jobs = await queue.enqueueMany(range(3).map((payload) => ({ type: 'a', payload })));
    queue
      .work({ a: () => current.getStore() })
      .on('started', ({ payload }) => current.enterWith(current.getStore() ?? payload))
      .on('completed', () => seen.push(current.getStore()));
    assert.deepEqual(await Promise.all(jobs.map((job) => job.result())), range(3));
    assert.deepEqual(seen, range(3));
  });

  test('continue a trace from the enqueue through each attempt', async (t) => {
    const { queue, spans, tracer } = await tracedQueue(t);
    queue.work({
      a({ attempt }) {
        if (attempt === 1) throw new Error('busy');
        tracer.startSpan('query').end();
      },
    });
    const headers = { tenant: 'acme' };
    const job = await tracer.startActiveSpan('request', (span) =>
      queue.enqueue('a', 1, { headers }).finally(() => span.end()),
    );
    await job.result();
    const [[request], [send], [first, second], [query]] = [
      spans('request'),
      spans('send'),
      spans('process'),
      spans('query'),
    ];
    assert.deepEqual(
      [send, first, second, query].map((span) => span?.parentSpanContext?.spanId),
      [request, send, send, second].map((span) => String(span?.spanContext().spanId)),
    );
    assert.deepEqual(
      [send?.name, send?.kind, first?.kind],
      [`send ${queue.name}`, SpanKind.PRODUCER, SpanKind.CONSUMER],
    );
    assert.deepEqual(first?.status, { code: SpanStatusCode.ERROR, message: 'busy' });
    assert.deepEqual(second?.attributes, {
      'messaging.system': 'gq',
      'messaging.operation.name': 'process',
      'messaging.operation.type': 'process',
      'messaging.destination.name': queue.name,
      'messaging.destination.subscription.name': queue.name,
      'messaging.message.id': job.id,
      'messaging.gq.job.type': 'a',
      'messaging.gq.attempt': 2,
    });
    assert.deepEqual(headers, { tenant: 'acme' });
  });

  test('show no error for a wait, and continue in the children of a handler in a process', async (t) => {
    const { queue, spans } = await tracedQueue(t);
    queue.work(new URL('./support/workflows.js', import.meta.url), { concurrency: 1 });
    const job = await queue.enqueue('publish', `${queue.name}.notes`);
    await job.signal('approval');
    await job.result();
    const of = (type: string) => spans('process').filter((span) => span.attributes['messaging.gq.job.type'] === type);
    assert.deepEqual(
      of('publish').map(({ status }) => status.code),
      range(3).map(() => SpanStatusCode.UNSET),
    );
    assert.deepEqual(
      of('square').map((span) => span.spanContext().traceId),
      range(3).map(() => spans('send')[0]?.spanContext().traceId),
    );
  });

  test("link to the sender's trace, and end the spans of a hung attempt and a rejected job", async (t) => {
    const { queue, spans } = await tracedQueue(t, true);
    const finish = gate();
    queue.work({ hang: () => finish });
    const traceId = '4bf92f3577b34da6a3ce929d0e0e4736';
    const headers = { traceparent: `00-${traceId}-00f067aa0ba902b7-01`, tracestate: 'shop=1' };
    const job = await queue.batch().seal('hang', 1, { headers, timeoutMs: 100, maxAttempts: 1 });
    await assert.rejects(job.result(), /TimeoutError/);
    const [attempt] = spans('process');
    finish.open();
    const link = attempt?.links[0]?.context;
    assert.deepEqual([link?.traceId, link?.traceState?.get('shop')], [traceId, '1']);
    assert.deepEqual([attempt?.parentSpanContext, attempt?.status.code], [undefined, SpanStatusCode.ERROR]);
    await assert.rejects(queue.enqueue('hang', 1, { id: 'x'.repeat(256) }));
    assert.equal(spans('send').at(-1)?.attributes['error.type'], 'INVALID_REQUEST');
  });
});
