import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { JobTypeConflictError, PermanentError, RetryError, Snooze } from 'gq-jobs';
import { newQueue, recordEvents, URL, useBroker } from './support/broker.js';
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

const TABLE: { attempts: AttemptRow[]; payloads: { format: string; data: string }[] } = JSON.parse(
  readFileSync(`${HOME}/integrations/behaviours.json`, 'utf8'),
);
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
