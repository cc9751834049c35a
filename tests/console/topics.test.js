import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { audit } from './support/audit.js';
import {
  button,
  click,
  dialog,
  essential,
  fill,
  follow,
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
import { api, eventually, shell } from './support/cluster.js';
import { awaitDepth, produce, range } from './support/seed.js';

scenario('adding partitions to a compacted topic needs its name', async () => {
  const topic = 'addresses';
  await api('put', '/topics/{topic}', { topic }, { partitions: 1, config: { cleanup_policy: 'compact' } });
  await open(`topics/${topic}`);
  await follow('Settings');
  await click('Add partitions');
  await see('no longer remove their old values', dialog);
  assert.ok(await button(`Add partitions to ${topic}`).isDisabled());
  await submit(`Add partitions to ${topic}`, { [`Type ${topic} to confirm`]: topic });
  assert.equal((await api('get', '/topics/{topic}', { topic })).partitions, 2);
  await api('delete', '/topics/{topic}', { topic });
});

essential('a topic is created, changed and deleted', async () => {
  const topic = 'returns';
  await open('topics');
  await click('Create topic');
  await fill({ Name: 'not valid', Partitions: '1', Retention: '12h' });
  await click('Create topic', dialog);
  await see('GQ-', dialog.getByRole('alert'));
  await audit('dialog-create-topic');
  await submit('Create topic', { Name: topic });
  await see('No messages yet');

  await follow('Settings');
  await click('Edit', row(/^retention_bytes/));
  await submit('Change retention_bytes', { Value: '1GB' });
  await click('Add partitions');
  await submit('Add partitions to returns');
  const { partitions, config } = await api('get', '/topics/{topic}', { topic });
  assert.deepEqual([partitions, config?.retention_ms, config?.retention_bytes], [2, '43200000', '1073741824']);

  await click('Delete topic');
  await fill({ 'Type returns to confirm': 'return' });
  assert.ok(await button('Delete topic returns').isDisabled());
  await submit('Delete topic returns', { 'Type returns to confirm': topic });
  assert.equal((await api('get', '/topics', { q: topic })).total, 0);
});

scenario('topics are sorted by name, records and size, and dead-letter topics are shown on request', async () => {
  const values = {
    'sorted-a': ['1'],
    'sorted-b': ['1', '2', '3'],
    'sorted-c': [randomBytes(2000).toString('hex'), '2'],
  };
  await api('put', '/queues/{queue}', { queue: 'sorted-a' }, { partitions: 1 });
  for (const [topic, records] of Object.entries(values)) {
    if (topic !== 'sorted-a') await api('put', '/topics/{topic}', { topic }, { partitions: 1 });
    for (const value of records) await produce(topic, { value });
  }
  await open('topics?q=sorted');
  await seeColumn('Topics', 'Topic', ['sorted-a', 'sorted-b', 'sorted-c']);
  await fill({ Order: 'Most records first' }, page);
  await seeColumn('Topics', 'Topic', ['sorted-b', 'sorted-c', 'sorted-a']);
  await fill({ Order: 'Largest first' }, page);
  await page.getByLabel('Show dead-letter topics').check();
  await seeColumn('Topics', 'Topic', ['sorted-c', 'sorted-b', 'sorted-a', 'sorted-a-dead']);
  for (const topic of [...Object.keys(values), 'sorted-a-dead']) await api('delete', '/topics/{topic}', { topic });
});

scenario('records are deleted as the plan showed, and deleting the topic lists what goes with it', async () => {
  const topic = 'sessions';
  const confirm = { [`Type ${topic} to confirm`]: topic };
  const records = async () => (await api('get', '/topics/{topic}', { topic })).records;
  await api('put', '/topics/{topic}', { topic }, { partitions: 1 });
  const minute = Math.floor(Date.now() / 60_000) * 60_000;
  const items = range(6).map((i) => ({ value: `visit ${i}`, timestamp_ms: minute + (i - 6) * 60_000 }));
  await shell(`gq produce ${topic} --input json`, items.map((item) => JSON.stringify(item)).join('\n'));
  await open(`topics/${topic}?tab=settings`);

  await click('Delete records');
  await fill({ Delete: 'Before an offset', 'First offset to keep': '1' });
  await click('Preview changes');
  await see('Choose a partition', dialog);
  await fill({ Partition: '0' });
  const byOffset = `gq-admin delete-records ${topic} --partition 0 --before-offset 1`;
  await eventually(async () => assert.equal(await shownCommand(), byOffset));
  await click('Preview changes');
  await seeColumn('Plan', 'New first offset', [1]);
  const time = new Date(minute - 4 * 60_000).toLocaleString('sv-SE', { timeZone: TIME_ZONE });
  await fill({ Delete: 'Before a time', 'Local time': time.slice(0, 16).replace(' ', 'T') });
  await click('Preview changes');
  await see('This deletes 2 records.');
  await audit('dialog-delete-records');
  await shell(await shownCommand());
  await eventually(async () => assert.equal(await records(), 4));
  await fill({ Delete: 'All records' });
  await click('Preview changes');
  await see('This deletes 4 records.');
  await produce(topic, { value: 'written after the plan' });
  await submit(`Delete records of ${topic}`, confirm);
  await eventually(async () => assert.equal(await records(), 1));

  await api('put', '/queues/{queue}', { queue: 'visits' }, { topic, from_beginning: true });
  await produce(topic, { value: 'later', delay_ms: 3_600_000 });
  await awaitDepth('visits', { ready: 1 });
  await click('Delete records');
  await click('Preview changes');
  await see('A queue still needs the record', dialog);
  await click('Cancel', dialog);

  await click('Delete topic');
  await see('Queue visits, with a backlog of 1', dialog);
  await see('Schedules and delayed records: 1', dialog);
  await audit('dialog-delete-topic');
  await submit(`Delete topic ${topic}`, confirm);
  await eventually(async () => assert.equal((await api('get', '/queues', { q: 'visits' })).total, 0));
});

scenario('a topic shows the routes and queues that write to it, also before it is deleted', async () => {
  for (const topic of ['clicks', 'click-copies']) await api('put', '/topics/{topic}', { topic }, { partitions: 1 });
  await api('post', '/routes', {}, { name: 'copy-clicks', source: 'clicks', default_target: 'click-copies' });
  await api('put', '/queues/{queue}', { queue: 'click-work' }, { topic: 'clicks' });

  await open('topics/click-copies?tab=readers');
  await seeColumn('Writers', 'Writer', ['copy-clicks']);
  await follow('Settings');
  await click('Delete topic');
  await see('cannot be deleted while routes write to it', dialog);
  await fill({ 'Type click-copies to confirm': 'click-copies' });
  assert.ok(await button('Delete topic click-copies').isDisabled());
  await click('Cancel', dialog);

  await open('topics/click-work-dead?tab=settings');
  await click('Delete topic');
  await see('The dead letters of queue click-work', dialog);
  await click('Cancel', dialog);
  for (const topic of ['clicks', 'click-copies', 'click-work-dead', 'copy-clicks-dead']) {
    await api('delete', '/topics/{topic}', { topic });
  }
});
