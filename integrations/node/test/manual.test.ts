import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { describe, test } from 'node:test';
import { promisify } from 'node:util';
import { newQueue, URL, useBroker, waitingFor } from './support/broker.js';
import { HOME } from './support/processes.js';

async function code(page: string): Promise<string> {
  const text = await readFile(`${HOME}/docs/develop/${page}`, 'utf8');
  return [...text.matchAll(/^```js\n(.*?)^```$/gms)].map(([, block]) => block).join('\n');
}

/** Runs a page whose code imports nothing, with the given variables. */
async function follow(page: string, variables: Record<string, unknown>): Promise<void> {
  const body = `return (async () => {${await code(page)}})()`;
  await new Function(...Object.keys(variables), body)(...Object.values(variables));
}

describe('the code of the guides', { concurrency: 4 }, () => {
  useBroker();

  test('runs jobs', async () => {
    const program = resolve('guide.mjs');
    const last = `await queue.job('invoice-1').result();
      await (await queue.enqueue('reminder', 'ada', { id: 'mail-3' })).result();
      await queue.close();`;
    await writeFile(program, `const send = (name) => 'sent to ' + name;\n${await code('jobs.md')}${last}`);

    const env = { ...process.env, GQ_HTTP_URL: URL };
    const { stdout } = await promisify(execFile)(process.execPath, [program], { env });

    assert.match(stdout, /^Welcome, ada!\nscheduled\nstarting mail-3$/m);
  });

  test('runs workflows', async (t) => {
    const queue = await newQueue(t);
    queue.work({ pack: () => undefined });
    await follow('workflows.md', { queue, charge: String, send: (name: string) => name.toUpperCase() });
    const order = await queue.enqueue('order', ['book', 'pen']);
    const trial = queue.job('trial-ada');
    const newsletter = await queue.enqueue('newsletter', ['ada', 'grace']);

    await order.signal('approval');
    await waitingFor(trial, 'trial');
    await trial.runNow();

    assert.deepEqual([await order.result(), await trial.result()], ['2 parcels', 'ADA@EXAMPLE.COM']);
    await newsletter.result();
    assert.equal((await newsletter.status())?.steps?.[0]?.value, 2);
  });

  test('completes a batch', async (t) => {
    const queue = await newQueue(t);

    await follow('job-batches.md', { queue });

    assert.equal(await queue.job('album-7@completion').result(), 'album 7: 2');
  });

  test('creates a schedule', async (t) => {
    const queue = await newQueue(t);

    await follow('delays.md', { queue });

    assert.equal((await queue.schedules.get('cleanup'))?.cron, '@daily');
  });
});
