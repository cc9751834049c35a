import assert from 'node:assert/strict';
import { click, follow, open, row, scenario, see, seeColumn, submit } from './support/browser.js';
import { api, eventually } from './support/cluster.js';
import { EXACT_JSON, MARKUP } from './support/seed.js';

/** @param {string} job @param {Api['JobState']} expected */
const awaitState = (job, expected) =>
  eventually(async () =>
    assert.equal((await api('get', '/queues/{queue}/jobs/{job}', { queue: 'emails', job })).state, expected),
  );

scenario('jobs offer only the actions that fit their state', async () => {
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

scenario('a job is enqueued with a delay, run now and cancelled', async () => {
  await open('jobs/emails');
  await click('Enqueue job');
  await submit('Enqueue in emails', { ID: 'manual-1', Payload: EXACT_JSON, 'Delay in seconds': '3600' });
  await see('9007199254740993');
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
