import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { JobTypeConflictError, PermanentError, type Queue, RetryError, Snooze, type WorkflowJob } from 'gq-jobs';
import { TestQueue } from 'gq-jobs/testing';
import { newQueue, QUEUES, recordEvents, URL, useBroker, waitingFor } from './support/broker.js';
import { eventually, HOME } from './support/processes.js';

interface AttemptRow {
  name: string;
  options?: { backoff_ms?: number[]; max_attempts?: number; timeout_ms?: number; ttl_ms?: number };
  steps: string[];
  events: string[];
  state: string;
  attempts?: number;
  result?: string;
  cause?: string;
  dropped?: string;
}

type Operation =
  | { step: string; bytes?: number; flaky?: boolean }
  | { fail: number }
  | { count: string }
  | { sleep: string; ms: number; later_ms?: number }
  | { wait: string; ms: number; catch?: boolean }
  | { send: string; value: string }
  | { children: string; jobs: string[] };

interface WorkflowRow extends Pick<AttemptRow, 'name' | 'options' | 'events' | 'state' | 'result' | 'cause'> {
  program: Operation[];
  ran: string[];
  signal?: { name: string; value: string };
  retry?: boolean;
}

const TABLE: { attempts: AttemptRow[]; workflows: WorkflowRow[]; payloads: { format: string; data: string }[] } =
  JSON.parse(readFileSync(`${HOME}/integrations/behaviours.json`, 'utf8'));
const HOUR_MS = 3_600_000;
const FAILURES: Record<string, Error> = {
  fail: new RangeError('out of stock'),
  permanent: new PermanentError('out of stock'),
  retry: new RetryError('out of stock', { delayMs: 1 }),
  snooze: new Snooze(1),
};
const RESULTS: Record<string, unknown> = { return: '10115', large: 'x'.repeat(70_000), unencodable: new Map() };

function describePayload(payload: unknown): string {
  if (Buffer.isBuffer(payload)) return `bytes ${payload}`;
  if (typeof payload === 'string') return `text ${payload}`;
  return `json ${typeof payload === 'bigint' ? payload : JSON.stringify(payload)}`;
}

/** Returns a handler that runs the program, and adds the names of the steps whose functions run to the list. */
function interpreter(queue: Queue, program: Operation[], ran: string[]): (job: WorkflowJob) => Promise<string> {
  const reached = new Set<Operation>();
  const isFirst = (operation: Operation) => !reached.has(operation) && Boolean(reached.add(operation));
  return async (job) => {
    const outputs: unknown[] = [];
    for (const operation of program) {
      if ('step' in operation) {
        const { step, bytes, flaky } = operation;
        const call = () =>
          job.step(step, () => {
            ran.push(step);
            if (flaky && isFirst(operation)) throw FAILURES.fail;
            return bytes ? 'x'.repeat(bytes) : RESULTS.return;
          });
        const value = await (flaky ? call().catch(call) : call());
        if (!bytes) outputs.push(textOf(value));
      } else if ('fail' in operation) {
        if (isFirst(operation)) throw FAILURES.fail;
      } else if ('count' in operation) {
        await job.setCheckpoint(operation.count, job.checkpoint(operation.count, 0) + 1);
        outputs.push(job.checkpoint(operation.count));
      } else if ('sleep' in operation) {
        await job.sleep(operation.sleep, isFirst(operation) ? operation.ms : (operation.later_ms ?? operation.ms));
      } else if ('wait' in operation) {
        try {
          outputs.push(textOf((await job.waitFor(operation.wait, { timeoutMs: operation.ms })) ?? 'timeout'));
        } catch (error) {
          if (operation.catch) return 'caught';
          throw error;
        }
      } else if ('send' in operation) {
        await queue.signal(job.id, operation.send, operation.value);
      } else {
        const children = operation.jobs.map((payload) => ({ type: 'child', payload }));
        const { completed, dead, cancelled } = await job.children(operation.children, children);
        outputs.push(`${completed}/${dead}/${cancelled}`);
      }
    }
    return outputs.join();
  };
}

/** Joining the outputs would hide that a text has become a number. */
function textOf(value: unknown): string {
  assert.ok(typeof value === 'string');
  return value;
}

describe('the behaviours that all libraries share', { concurrency: 4 }, () => {
  useBroker();

  for (const { options = {}, ...row } of TABLE.attempts) {
    test(row.name, async (t) => {
      const queue = await newQueue(t, { retry_first_ms: HOUR_MS, retry_max_ms: HOUR_MS, lease_ms: 600_000 });
      const job = await queue.enqueue('t', undefined, {
        backoffMs: options.backoff_ms,
        maxAttempts: options.max_attempts,
        timeoutMs: options.timeout_ms,
        ttlMs: options.ttl_ms,
      });
      const steps = [...row.steps];
      let returned = 0;
      const work = () =>
        queue.work({
          async t({ signal, progress }) {
            const step = steps.shift() ?? '';
            try {
              if (step in FAILURES) throw FAILURES[step];
              if (step === 'cancel') await job.cancel();
              for (let report = 0; !(step in RESULTS) && !signal.aborted; report++) {
                progress(report);
                await setTimeout(50);
              }
              return RESULTS[step];
            } finally {
              returned++;
            }
          },
        });
      const events = steps.length ? recordEvents(work()) : [];
      const expected = row.events.flatMap((ending) => ['started', ending]);

      await job.result().catch(() => {});
      await eventually(() => returned === row.steps.length && events.length >= expected.length);

      const status = await job.status();
      assert.deepEqual(
        [status?.state, events.map((event) => event.split(' ')[0]), status?.result, status?.attempts],
        [row.state, expected, row.result, row.attempts ?? status?.attempts],
      );
      assert.match(status?.history.at(-1)?.text ?? '', new RegExp(row.cause ?? ''));
      assert.match(status?.resultDroppedReason ?? '', new RegExp(row.dropped ?? '^$'));
      await assert.rejects(queue.enqueue('other', undefined, { id: job.id }), JobTypeConflictError);
    });
  }

  for (const [kind, create] of QUEUES) {
    for (const { options = {}, ...row } of TABLE.workflows) {
      test(`${row.name}, on ${kind}`, async (t) => {
        const queue = await create(t);
        await queue.configure({ retryFirstMs: HOUR_MS, retryMaxMs: HOUR_MS });
        const [ran, events]: [string[], string[]] = [[], []];
        const worker = queue.work({
          t: interpreter(queue, row.program, ran),
          child: ({ payload }) => (payload in FAILURES ? Promise.reject(FAILURES[payload]) : RESULTS[payload]),
        });
        for (const event of ['completed', 'failed', 'snoozed', 'waiting', 'released'] as const) {
          worker.on(event, (...[job]) => job.type === 't' && events.push(event));
        }
        const job = await queue.enqueue('t', undefined, {
          backoffMs: options.backoff_ms,
          maxAttempts: options.max_attempts,
        });
        if (row.signal) {
          await waitingFor(job, row.signal.name);
          await job.signal(row.signal.name, row.signal.value);
        }
        if (row.retry) {
          await assert.rejects(job.result());
          await eventually(() => job.retry().then(() => true));
        }
        if (queue instanceof TestQueue) await queue.drain({ forMs: 1_000 });
        await job.result().catch(() => {});

        const status = await job.status();
        assert.deepEqual([status?.state, events, ran, status?.result], [row.state, row.events, row.ran, row.result]);
        assert.match(status?.history.at(-1)?.text ?? '', new RegExp(row.cause ?? ''));
      });
    }
  }

  test('a payload keeps its format', async (t) => {
    const queue = await newQueue(t);
    queue.work({
      describe: ({ payload }) => describePayload(payload),
      forward: async ({ payload }) => [describePayload(payload), (await queue.enqueue('describe', payload)).id],
    });
    for (const { format, data } of TABLE.payloads) {
      const fields = format === 'bytes' ? { payload_base64: Buffer.from(data).toString('base64') } : { payload: data };
      const response = await fetch(`${URL}/api/v1/queues/${queue.name}/jobs`, {
        method: 'POST',
        headers: { 'content-type': 'application/json', 'gq-job-format': format === 'json' ? format : 'text' },
        body: JSON.stringify({ type: 'forward', ...fields }),
      });
      const [received, copy] = await queue.job(((await response.json()) as { id: string }).id).result();
      assert.deepEqual([received, await queue.job(copy).result()], [`${format} ${data}`, `${format} ${data}`]);
    }
  });
});
