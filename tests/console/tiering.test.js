import assert from 'node:assert/strict';
import { rename } from 'node:fs/promises';
import { audit } from './support/audit.js';
import { click, fill, follow, open, scenario, see, seeColumn, shownCommand, submit } from './support/browser.js';
import { api, DIR, shell } from './support/cluster.js';
import { awaitDepth, produce, range } from './support/seed.js';

const topic = 'history';
const START_MS = Date.parse('2026-03-01T09:00:00+09:00');

scenario('a tiered topic shows where its records are, and why it uploads none', async () => {
  await open('topics');
  await click('Create topic');
  await submit('Create topic', { Name: topic, Partitions: '1', 'Tiered storage': 'true', 'Time on disk': '1s' });
  const lines = range(10).map((i) => JSON.stringify({ value: `minute-${i}`, timestamp_ms: START_MS + i * 60_000 }));
  await shell(`gq produce ${topic} --input json`, lines.join('\n'));
  await follow('Tiered storage');
  await seeColumn('Tiered storage', 'Local start', ['10']);
  await seeColumn('Tiered storage', 'Upload lag', ['0 B']);
  await seeColumn('Tiered storage', 'Status', ['OK']);
  await audit('tiering');

  await open(`topics/${topic}/records/0/3`);
  await see('minute-3');

  await rename(`${DIR}/objects`, `${DIR}/unmounted`);
  try {
    await produce(topic, { value: 'during the outage' });
    await open(`topics/${topic}?tab=tiering`);
    await see('Failing');
    await see(`${DIR}/objects`);
    await audit('tiering-failure');
  } finally {
    await rename(`${DIR}/unmounted`, `${DIR}/objects`);
  }
});

scenario('a backfill queue is created over evicted records in local time', async () => {
  const queue = 'history-replay';
  await open('queues');
  await click('Create queue');
  await fill({ Name: queue, Topic: topic, 'Backfill from': '2026-03-01T09:02', 'Backfill to': '2026-03-01T09:06' });
  assert.match(await shownCommand(), /--from-time 2026-03-01T00:02\S* --to-time 2026-03-01T00:06/);
  await submit('Create queue');
  await awaitDepth(queue, { ready: 4 });
  await open(`queues/${queue}`);
  await see('0 of 4');
  await audit('backfill');

  await api('delete', '/queues/{queue}', { queue });
  await api('delete', '/topics/{topic}', { topic });
});
