import assert from 'node:assert/strict';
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
  TIME_ZONE,
} from './support/browser.js';
import { api, shell } from './support/cluster.js';
import { MARKUP, produce } from './support/seed.js';

const topic = 'partner.imports';

essential('a schedule is created and deleted, and a delayed record is delivered early', async () => {
  await produce(topic, { key: 'delayed', value: 'call Ada', delay_ms: 3_600_000 });
  await open('schedules');
  await click('Create schedule');
  await submit('Create schedule', {
    'Topic or job queue': topic,
    Name: 'sync',
    'Cron expression': '0 3 29 2 *',
    Value: 'go',
  });
  await see(TIME_ZONE, row('0 3 29 2 *'));
  await click('Delete', row('sync'));
  await submit('Delete schedule sync', { 'Type sync to confirm': 'sync' });
  await click('Deliver now');
  await dialog.getByRole('button', { name: /^Deliver/ }).click();
  await see('No delayed records');
  await see('No recurring schedules');
  await open(`topics/${topic}?key=delayed`);
  await seeColumn('Messages', 'Value', ['call Ada']);
});

scenario('deleting a schedule named ".." does not delete its topic', async () => {
  await shell('gq schedule create webhooks ping --name .. --every 30d');
  await open('schedules/webhooks');
  await click('Delete');
  await fill({ 'Type .. to confirm': '..' });
  await click('Delete schedule ..');
  await see('Use the command line instead.');
  assert.equal((await api('get', '/topics/{topic}/schedules', { topic: 'webhooks' })).total, 1);
});

scenario('recurring schedules are listed apart from delayed records', async () => {
  await open('schedules/imports');
  await seeColumn('Recurring schedules', 'Name or ID', ['price-sync', 'stock-sync']);
  await see('Paused', row('stock-sync'));
  await seeColumn('Delayed records', 'Job or key', ['page-5 import', 'catalog-2027-01@completion report']);
  assert.deepEqual(await row('@completion').getByRole('button').allInnerTexts(), ['Delete']);
  assert.doesNotMatch(await page.getByRole('main').innerHTML(), /9999-|10000-|in \d{4,}d/);
});

scenario('a schedule is paused, run now, skipped and resumed', async () => {
  await api('put', '/queues/{queue}', { queue: 'syncs' }, { jobs: true, partitions: 2 });
  await shell('gq schedule create syncs unnamed --every 30d');
  await open('schedules/syncs');
  await click('Create schedule');
  await fill({ Name: MARKUP, Repeats: 'every', Interval: '30d', 'If the last job is still open': 'skip' });
  const create = await shownCommand();
  await submit('Create schedule');
  await see('unnamed', page.getByRole('table', { name: 'Recurring schedules' }));
  await click('Pause');
  await shell(await shownCommand());
  await submit(`Pause schedule ${MARKUP}`);
  await shell(create);
  await see('Paused', row(MARKUP));
  await click('Run now');
  const fire = await shownCommand();
  await submit(`Run schedule ${MARKUP} now`);
  assert.equal(JSON.parse(await shell(`${fire} -o json`)).skipped, true);
  await click('Run now');
  await click(`Run schedule ${MARKUP} now`);
  await see('The firing was skipped', dialog);
  await click('Cancel', dialog);
  await click('Resume');
  assert.match(await shownCommand(), /^gq schedule resume syncs --name /);
  await submit(`Resume schedule ${MARKUP}`);
  await see(/^in \d+d/, row(MARKUP));
  await row(MARKUP).getByRole('link').click();
  await see('Waiting for a worker');
});

scenario('a schedule of a job queue creates jobs without a job type, and so does its command', async () => {
  const queue = 'digests';
  await api('put', '/queues/{queue}', { queue }, { jobs: true, partitions: 1 });
  await open('schedules');
  await click('Create schedule');
  await fill({ 'Topic or job queue': queue, Name: 'by-command', Repeats: 'every', Interval: '30d' });
  await shell(await shownCommand());
  await submit('Create schedule', { Name: 'by-dialog' });
  for (const schedule of ['by-command', 'by-dialog']) {
    const fired = await api('post', '/topics/{topic}/schedules/{schedule}/fire', { topic: queue, schedule });
    assert.ok(fired.last_job_id?.startsWith(schedule), `${schedule} created the job ${fired.last_job_id}`);
  }
  await open(`topics/${queue}`);
  await button('Enqueue job').waitFor();
  assert.equal(await button('Send message').count(), 0, 'a plain record would be a job without an id');
});
