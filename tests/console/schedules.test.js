import assert from 'node:assert/strict';
import { click, dialog, fill, open, row, scenario, see, seeColumn, submit, TIME_ZONE } from './support/browser.js';
import { api, shell } from './support/cluster.js';
import { produce } from './support/seed.js';

const topic = 'partner.imports';

scenario('a schedule is created and deleted, and a delayed record is delivered early', async () => {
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
  await see('Nothing is scheduled');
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
