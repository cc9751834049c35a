import assert from 'node:assert/strict';
import { audit } from './support/audit.js';
import {
  button,
  click,
  column,
  dialog,
  essential,
  fill,
  follow,
  NARROW,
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
import { checkScreen } from './support/screens.js';
import { EXACT_JSON, enqueue, MARKUP, range, startWorkflow } from './support/seed.js';

const queue = 'workflows';

/** @param {string} job */
const status = (job) => api('get', '/queues/{queue}/jobs/{job}', { queue, job });

essential('a waiting job shows its wait, and offers only the actions that can end it', async () => {
  await open(`jobs/${queue}?state=scheduled`);
  /** @type {[string, RegExp, string[]][]} */
  const expected = [
    ['refund-7', /Waits for signal approval Times out in 1d 23h/, ['Send signal', 'Cancel']],
    ['trial-3', /Waits for sleep trial period Resumes in 13d 23h/, ['Run now', 'Cancel']],
    ['album-9', /Waits for children resize Batch children-/, ['Cancel']],
    ['reindex-2', /Due in 1h/, ['Run now', 'Cancel']],
  ];
  for (const [id, details, actions] of expected) {
    await see(details, row(id));
    assert.deepEqual(await row(id).getByRole('button').allInnerTexts(), actions);
  }
});

scenario('steps are listed in order, and markup in them stays text', async () => {
  await open(`jobs/${queue}/refund-7`);
  await seeColumn('Steps', 'Step', [
    '1. load orderStep',
    `2. ${MARKUP}Step`,
    '3. cursorCheckpoint',
    '4. objectionSignal',
    '5. approvalSignal',
  ]);
  await seeColumn('Steps', 'State', ['Completed', 'Completed', 'Completed', 'Timed out', 'Waiting']);
  assert.deepEqual((await column('Steps', 'Duration')).slice(0, 2), ['9s', '120ms']);
  await page.setViewportSize(NARROW);
  await row('load order').evaluate((element) => element.scrollIntoView({ block: 'center' }));
  await audit('steps');
  await click('Show value', row(MARKUP));
  assert.equal(await dialog.getByRole('group', { name: 'Value' }).innerText(), MARKUP);
  await click('Close', dialog);
  await click('Show value', row('load order'));
  await audit('step-value');
  await click('Close', dialog);
});

essential('a signal resumes its job, and the command line sends the same one', async () => {
  const job = await startWorkflow(queue, { id: 'expense-1', key: 'ada', type: 'expense' });
  await job.wait({ kind: 'signal', name: MARKUP, timeout_ms: 3_600_000 });
  await open(`jobs/${queue}/expense-1`);
  await click('Send signal');
  await fill({ Value: '{"approved": tru}' });
  await click('Signal job expense-1', dialog);
  await see('The value is not valid JSON.');
  await fill({ Value: EXACT_JSON });
  await audit('send-signal');
  const line = await shownCommand();
  await submit('Signal job expense-1');
  await see('Waiting for a worker');
  await seeColumn('Steps', 'Value', [EXACT_JSON]);
  await shell(line); // Another value would be a conflict.

  await click('Send signal');
  await fill({ Name: MARKUP, Value: 'no' });
  await click('Signal job expense-1', dialog);
  await dialog.getByRole('alert').waitFor();
  await click('Cancel', dialog);
});

scenario('the form and its command line agree on the format of a value', async () => {
  await enqueue(queue, { id: 'early', type: 'early' });
  await open(`jobs/${queue}/early`);
  const cases = [
    ['', '', 'true', undefined],
    ['false', '', 'false', undefined],
    ['null', '', 'null', undefined],
    ['-1.10\n', '', '-1.10', undefined],
    ['42', 'text', '42', 'text'],
    ['"quoted"', 'json', 'quoted', 'text'],
    ['@ada', '', '@ada', 'text'],
  ];
  for (const [i, [Value = '', Format = '', ...stored]] of cases.entries()) {
    await click('Send signal');
    await fill({ Name: `signal-${i}`, Value, Format });
    const line = await shownCommand();
    await submit('Signal job early');
    await shell(line);
    const step = (await status('early')).steps?.[i];
    assert.deepEqual([step?.value, step?.value_format], stored);
  }
});

scenario('a delayed or ended job takes no signal, and an open wait ends with its job', async () => {
  await open('jobs/imports/page-5');
  assert.ok(await button('Send signal').isDisabled());
  const job = await startWorkflow(queue, { id: 'withdrawn', type: 'withdrawn' });
  await job.wait({ kind: 'signal', name: 'approval', timeout_ms: 3_600_000 });
  await open(`jobs/${queue}/withdrawn`);
  await click('Cancel');
  await submit('Cancel job withdrawn');
  await seeColumn('Steps', 'State', ['Interrupted']);
  assert.equal(await button('Send signal').count(), 0);
});

scenario('running all matching jobs now ends sleeps, but no wait for a signal', async () => {
  for (const kind of /** @type {const} */ (['sleep', 'signal'])) {
    const job = await startWorkflow(queue, { id: `hurried-${kind}`, type: kind });
    await job.wait({ kind, name: 'pause', timeout_ms: 3_600_000 });
  }
  await open(`jobs/${queue}?state=scheduled&q=hurried`);
  await click('Run matching now');
  await see('This affects 1 scheduled job.');
  await submit(`Run scheduled jobs of ${queue}`);
  await eventually(async () => assert.equal((await status('hurried-sleep')).state, 'pending'));
  assert.equal((await status('hurried-signal')).state, 'scheduled');
});

scenario('the batch of children has no seal, and its end resumes the parent', async () => {
  const job = await startWorkflow(queue, { id: 'parent', type: 'parent' });
  const batch = await job.waitForChildren('parts', 'part', 2);
  await checkScreen(['children', `jobs/${queue}/batches/${batch}`, 'the children of another job']);
  await open(`jobs/${queue}/parent`);
  await follow(batch);
  await seeJobs([1, 0].map((index) => `children-…${batch.slice(-6)}-${index}`));
  await click('Cancel open jobs');
  await submit(`Cancel jobs of ${queue}`);
  await see('Ended');
  assert.doesNotMatch(await page.getByRole('main').innerText(), /seal|completion job/i);
  await open(`jobs/${queue}/parent`);
  await seeColumn('Steps', 'Value', ['0 completed, 0 dead, 2 cancelled']);
});

scenario('a step without children has no link to a batch', async () => {
  await (await startWorkflow(queue, { id: 'childless', type: 'childless' })).waitForChildren('none', 'part', 0);
  await open(`jobs/${queue}/childless`);
  await seeColumn('Steps', 'Value', ['No children']);
});

scenario('a job with the most steps and the largest value is shown on request', async () => {
  const job = await startWorkflow(queue, { id: 'long', type: 'long' });
  await job.save(...range(999).map((i) => ({ name: `page ${i}`, value: 'x'.repeat(900), duration_ms: 999 - i })));
  await job.save({ name: `${'long name '.repeat(25)}last`, value: `${'y'.repeat(65_529)}the end` });
  await checkScreen(['job-many-steps', `jobs/${queue}/long`, 'The last 50']);
  await click('Show all 1,000 steps');
  await eventually(async () => assert.equal((await column('Steps', 'Step')).length, 1000));
  await page.getByRole('table', { name: 'Steps' }).locator('button').last().click();
  await click('Show all 64 KB', dialog);
  await see(/the end$/, dialog);
  await click('Close', dialog);
});

scenario('the form enqueues a debounced job, to which its predecessor links', async () => {
  await enqueue(queue, { id: 'sync-1', key: MARKUP, debounce_ms: 3_600_000 });
  await enqueue(queue, { id: 'sync-2', key: 'another key' });
  await open(`jobs/${queue}`);
  await click('Enqueue job');
  await fill({ ID: 'sync-2', Key: MARKUP, 'Further options': 'on' });
  await fill({ 'Debounce in seconds': '600', 'Debounce limit in seconds': '7200' });
  const line = await shownCommand();
  await submit(`Enqueue in ${queue}`);
  assert.equal(JSON.parse(await shell(`${line} -o json`)).known, 1);
  await open(`jobs/${queue}?state=cancelled`);
  await see('Superseded by sync-2');
  await follow('sync-1');
  await follow('sync-2');
  await see('Debouncing');
  await see(/^Debounce10m$/);
  await see(/^Debounce limit2h$/);
});
