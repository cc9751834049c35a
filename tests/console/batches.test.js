import assert from 'node:assert/strict';
import {
  button,
  click,
  fill,
  follow,
  open,
  page,
  row,
  scenario,
  see,
  seeColumn,
  seeJobs,
  shownCommand,
  submit,
} from './support/browser.js';
import { api, eventually, shell } from './support/cluster.js';
import { complete, enqueue, MARKUP } from './support/seed.js';

scenario('a batch is found from its job, sealed and cancelled', async () => {
  const queue = 'thumbnails';
  await api('put', '/queues/{queue}', { queue }, { jobs: true, partitions: 2 });
  await enqueue(queue, { id: 'done', batch: MARKUP });
  await complete(queue);
  await enqueue(queue, { id: 'waiting', batch: MARKUP });
  await enqueue(queue, { id: 'other', batch: 'other' });
  await open(`jobs/${queue}?state=pending`);
  await fill({ 'Exact batch': MARKUP }, page);
  await seeJobs(['waiting']);
  await follow('waiting');
  await see('Waiting for a worker');
  await follow(MARKUP);
  await see('Not sealed');

  await click('Seal');
  await fill({ 'Type of the completion job': 'report', Payload: MARKUP });
  const seal = await shownCommand();
  await submit(`Seal batch ${MARKUP}`);
  await see('Waits for batch');
  assert.equal(JSON.parse(await shell(`${seal} -o json`)).new, false);

  await click('Cancel open jobs');
  await see('This affects 1 job.');
  const cancel = await shownCommand();
  await submit(`Cancel jobs of ${queue}`);
  await seeColumn('Jobs', 'State', ['Cancelled', 'Completed']);
  assert.equal(JSON.parse(await shell(`${cancel} -o json`)).cancelled, 0);
  await eventually(async () => {
    const { items } = await api('get', '/queues/{queue}/jobs', { queue, state: 'pending' });
    assert.deepEqual(items.map(({ id }) => id).sort(), [`${MARKUP}@completion`, 'other']);
  });
});

scenario('a waiting completion job has no due date and cannot be run now', async () => {
  await open('jobs/imports?state=scheduled');
  assert.deepEqual(await row('@completion').getByRole('button').allInnerTexts(), ['Cancel']);
  await follow('catalog-2027-01@completion');
  await see('Waiting for the end of batch');
  assert.doesNotMatch(await page.getByRole('main').innerHTML(), /9999-|10000-|in \d{4,}d/);
});

scenario('retrying all dead jobs is not offered for a batch, because it would reach other jobs', async () => {
  await open('jobs/imports/batches/catalog-2027-01?state=dead');
  assert.ok(await button('Retry matching').isDisabled());
});
