import assert from 'node:assert/strict';
import { audit } from './support/audit.js';
import {
  button,
  click,
  dialog,
  essential,
  fill,
  open,
  page,
  row,
  scenario,
  see,
  seeColumn,
  shownCommand,
  submit,
} from './support/browser.js';
import { api, shell } from './support/cluster.js';
import { awaitDepth, deadLetters, fail, produce } from './support/seed.js';

essential('a queue is created, changed, paused, purged and deleted', async () => {
  const queue = 'shipments';
  await open('queues');
  await click('Create queue');
  await submit('Create queue', { Name: queue, 'Partitions of a new topic': '1' });
  await see('Queue shipments is ready, with 1 partition.');
  await see('This command acknowledges the whole backlog');
  await page.getByRole('button', { name: /^Copy command.*acknowledges the whole backlog/ }).waitFor();
  await click('Edit settings');
  await fill({ Lease: '2m', Rate: '50/s', 'Retry backoff': '1s,1m', Redelivery: 'immediate' });
  assert.equal(
    await shownCommand(),
    'gq-admin alter-queue shipments --lease 2m --retry 1s,1m --rate 50/s --config redelivery=immediate',
  );
  await submit('Change queue shipments');
  await click('Pause');
  await submit('Pause queue shipments');
  const { settings } = await api('get', '/queues/{queue}', { queue });
  assert.deepEqual(settings, { ...settings, lease_ms: 120_000, rate: '50/s', retry_ms: [1000, 60_000], paused: true });
  assert.deepEqual(settings.config, { attempts: 'limited', dead_letters: 'topic', redelivery: 'immediate' });

  await produce(queue, { value: 'parcel' });
  await awaitDepth(queue, { ready: 1 });
  await click('Purge');
  await see('This affects 1 waiting record.');
  await submit('Purge waiting records of shipments', { 'Type shipments to confirm': queue });
  await awaitDepth(queue, { ready: 0 });

  await click('Delete queue');
  await submit('Delete queue shipments', { 'Type shipments to confirm': queue });
  assert.equal((await api('get', '/queues', { q: queue })).total, 0);
});

essential('a dead letter is redriven', async () => {
  const queue = 'invoices';
  await api('put', '/queues/{queue}', { queue }, { partitions: 1 });
  await deadLetters(queue, 1, 'printer offline');
  await awaitDepth(queue, { dead: 1 });
  await open('queues/invoices?tab=dead');
  await click('Redrive', row('printer offline'));
  await submit('Redrive dead letters of invoices');
  await awaitDepth(queue, { ready: 1, dead: 0 });
});

scenario('dead letters are redriven by filter beyond one page, one by one, and slowly until stopped', async () => {
  const queue = 'refunds';
  await api('put', '/queues/{queue}', { queue }, { partitions: 1 });
  await deadLetters(queue, 60, 'gateway timeout');
  await deadLetters(queue, 3, 'card expired');
  await awaitDepth(queue, { dead: 63 });
  await open('queues/refunds?tab=dead');
  await fill({ 'Search causes': 'timeout' }, page);
  await click('Redrive matching');

  await click('Preview changes');
  await see('This affects 60 dead letters.');
  await submit('Redrive dead letters of refunds');
  await see('60 of 60');
  await awaitDepth(queue, { ready: 60, dead: 3 });

  await open('queues/refunds?tab=dead');

  await row('card expired').first().getByRole('link').click();
  await click('Discard');
  await submit('Discard dead letters of refunds');
  await seeColumn('Dead letters', 'Last failure', ['card expired', 'card expired']);
  await button('Redrive').first().click();
  await shell(await shownCommand());
  await awaitDepth(queue, { ready: 61, dead: 1 });

  await fail(queue, 61, { cause: 'gateway timeout', retry: false });
  await awaitDepth(queue, { dead: 62 });
  await click('Cancel', dialog);
  await click('Redrive all');
  await fill({ 'Maximum per second': '1' });
  await click('Preview changes');
  await submit('Redrive dead letters of refunds');
  await page.reload();
  await click('Stop');
  await see('Redrive refunds: cancelled');
  assert.ok((await api('get', '/queues/{queue}', { queue })).depth.dead > 0);
  await audit('operation');
  await click('Dismiss');
});
