import assert from 'node:assert/strict';
import {
  click,
  column,
  essential,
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
import { EXACT_JSON, enqueue, MARKUP, TRACEBACK } from './support/seed.js';

/** @param {string} job @param {Api['JobState']} expected */
const awaitState = (job, expected) =>
  eventually(async () =>
    assert.equal((await api('get', '/queues/{queue}/jobs/{job}', { queue: 'emails', job })).state, expected),
  );

essential('jobs offer only the actions that fit their state', async () => {
  await open('jobs/emails');
  const actions = { receipt: [], invoice: ['Retry'], reminder: ['Run now', 'Cancel'], newsletter: ['Cancel'] };
  for (const [type, expected] of Object.entries(actions)) {
    assert.deepEqual(await row(`${type}-1040`).getByRole('button').allInnerTexts(), expected);
  }
  await follow(/^Dead/);
  await seeColumn('Jobs', 'State', ['Dead', 'Dead', 'Dead']);
  await click('Retry', row(MARKUP));
  await submit(`Retry job ${MARKUP}`);
  await awaitState(MARKUP, 'pending');
});

scenario('a dead job and its dead letter link to each other', async () => {
  await open('jobs/emails/invoice-1040');
  await follow('Show the dead letter');
  await follow('invoice-1040');
  await see('No further attempts');
});

essential('a job is enqueued with a delay, run now and cancelled', async () => {
  await open('jobs/emails');
  await click('Enqueue job');
  await submit('Enqueue in emails', { ID: 'manual-1', Payload: EXACT_JSON, 'Delay in seconds': '3600' });
  await see('9007199254740993');
  const stored = await api('get', '/queues/{queue}/jobs/{job}', { queue: 'emails', job: 'manual-1' });
  assert.equal(stored.payload_format, 'json');
  await click('Run now');
  await submit('Run job manual-1');
  await see('Waiting for a worker');
  await click('Cancel');
  await submit('Cancel job manual-1');
  await awaitState('manual-1', 'cancelled');
});

scenario('only the matching jobs are cancelled', async () => {
  await open('jobs/emails?q=welcome');
  await click('Cancel matching');
  await see('This affects 3 jobs.');
  await submit('Cancel jobs of emails');
  await seeColumn('Jobs', 'State', ['Cancelled', 'Cancelled', 'Cancelled']);
  await awaitState('reminder-1040', 'scheduled');
});

scenario('a new job queue has six partitions, and lists its newest jobs first', async () => {
  await open('jobs');
  await click('Create job queue');
  await fill({ Name: 'recent' });
  assert.equal(await shownCommand(), 'gq-admin create-queue recent --jobs --partitions 6');
  await submit('Create queue');
  assert.equal((await api('get', '/queues/{queue}', { queue: 'recent' })).partitions, 6);
  for (const id of ['first', 'second', 'third']) await enqueue('recent', { id, key: 'one-partition' });
  await seeJobs(['third', 'second', 'first']);
  await fill({ Order: 'oldest' }, page);
  await follow(/^Pending/);
  await seeJobs(['first', 'second', 'third']);
});

scenario('the list falls back to the oldest jobs if a broker cannot list the newest', async () => {
  const newest = /order=newest/;
  const json = { status: 409, name: 'UNSUPPORTED_VERSION', detail: 'Broker 2 does not support it; upgrade it.' };
  await page.route(newest, (route) => route.fulfill({ status: 409, json }));
  try {
    await open('jobs/emails');
    await see('Showing the oldest jobs first.');
    await see('receipt-1040');
    await click('Dismiss');
  } finally {
    await page.unroute(newest);
  }
});

scenario('lists show the error line, and the job page shows times and the whole stack trace', async () => {
  await open('jobs/imports?state=dead');
  await seeColumn('Jobs', 'Details', ["KeyError: 'price'"]);
  assert.match(String(await column('Jobs', 'Duration')), /^\d+m?s$/);
  assert.match(String(await column('Jobs', 'Enqueued')), /^now$| ago$/);
  await follow('page-3');
  await see('No further attempts');
  assert.deepEqual(await page.getByRole('group', { name: 'Stack trace' }).allInnerTexts(), [TRACEBACK]);
  assert.equal(await page.getByText(/^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d$/).count(), 3);
  await open('queues/imports?tab=dead');
  await seeColumn('Dead letters', 'Last failure', ["KeyError: 'price'"]);
});

scenario('a large result is shown in full on request', async () => {
  await open('jobs/imports/page-1');
  await page.getByRole('button', { name: /^Show all/ }).click();
  await see('"SKU-3999"');
});

scenario('queues and jobs have the same names and counts for their states', async () => {
  const counts = [];
  for (const [view, table] of Object.entries({ jobs: 'Job queues', queues: 'Queues' })) {
    await open(`${view}?q=imports`);
    counts.push(await Promise.all(['Scheduled', 'Pending', 'In flight', 'Dead'].map((state) => column(table, state))));
  }
  assert.equal(counts[0]?.flat().length, 4);
  assert.deepEqual(counts[0], counts[1]);
});

scenario('the form and its command line store the same job', async () => {
  for (const queue of ['by-form', 'by-command'])
    await api('put', '/queues/{queue}', { queue }, { jobs: true, partitions: 1 });
  await open('jobs/by-form');
  await click('Enqueue job');
  await fill({
    ID: 'full',
    Payload: '/wA=',
    Batch: MARKUP,
    'Further options': 'on',
    'Encoding of the payload': 'base64',
    'Maximum attempts': '2',
    'Timeout in seconds': '30',
    Tags: 'gpu, eu',
    Headers: 'tracestate=a=b',
    'A cancelled job with this ID': 'replace',
  });
  await shell((await shownCommand()).replace('by-form', 'by-command'));
  await submit('Enqueue in by-form');
  for (const topic of ['by-form', 'by-command']) {
    const [record] = (await api('get', '/topics/{topic}/records', { topic })).items;
    assert.equal(record?.value?.data, '/wA=');
    assert.deepEqual(
      record.headers.map(({ value }) => value?.data),
      ['full', '30000', 'eu,gpu', 'true', '2', 'a=b', 'bytes', MARKUP],
    );
  }
});

scenario('a job without an id is enqueued for a local time', async () => {
  const tomorrow = new Date(Date.now() + 86_400_000).toISOString().slice(0, 10);
  await open('jobs/emails');
  await click('Enqueue job');
  await submit('Enqueue in emails', { Type: 'timed', 'Or run at': `${tomorrow}T21:00` });
  await see('Due');
  const { items } = await api('get', '/queues/{queue}/jobs', { queue: 'emails', type: 'timed' });
  assert.deepEqual(
    items.map(({ due_ms }) => due_ms),
    [Date.parse(`${tomorrow}T21:00+09:00`)],
  );
});

scenario('jobs that match no worker are named until a worker accepts them', async () => {
  const queue = 'unmatched';
  await api('put', '/queues/{queue}', { queue }, { jobs: true, partitions: 1 });
  for (const id of ['a', 'b'])
    await api('post', '/queues/{queue}/jobs', { queue }, { id, type: MARKUP, tags: ['gpu'], timeout_ms: 90_000 });
  const summary = `2 jobs of type '${MARKUP}' with the tag gpu match no worker.`;
  for (const screen of ['queues/unmatched', 'jobs/unmatched', 'jobs/unmatched/a']) {
    await open(screen);
    await see(summary);
  }
  await see('90s');

  await api('post', '/queues/{queue}/leases', { queue }, { worker: 'w', tags: ['gpu'], wait_ms: 30_000 });
  await open('jobs/unmatched');
  await page.getByText('no worker').waitFor({ state: 'detached' });
  await click('Show charts');
  for (const chart of ['Waiting time', 'Duration']) await page.getByRole('heading', { name: chart }).waitFor();
  await api('delete', '/queues/{queue}', { queue });
  await api('delete', '/topics/{topic}', { topic: queue });
});
