import assert from 'node:assert/strict';
import { click, dialog, essential, open, row, scenario, see, seeColumn, submit } from './support/browser.js';
import { api } from './support/cluster.js';

scenario('a leader is moved, and balancing moves it back', async () => {
  const [partition] = (await api('get', '/partitions', { topic: 'partner.imports' })).items;
  assert.ok(partition);
  const other = [1, 2, 3].find((id) => id !== partition.leader && id !== partition.preferred_leader);
  await open('partitions?q=partner');
  await click('Move leader');
  await submit('Move leader of partner.imports/0', { 'New leader': `Broker ${other}` });
  await seeColumn('Partitions', `Broker ${other}`, ['Leader']);
  await click('Balance leaders');
  await see('partner.imports/0', dialog);
  await submit('Balance leaders');
  await seeColumn('Partitions', `Broker ${partition.preferred_leader}`, ['Leader']);
});

essential('a log level is changed on one broker and reset', async () => {
  const levels = async () =>
    (await api('get', '/settings', {})).items.map(
      ({ settings }) => settings.find(({ key }) => key === 'logging.level')?.value,
    );
  await open('brokers/2?q=logging');
  await click('Log level: info');
  await submit('Change logging.level', { Value: 'warn' });
  assert.deepEqual(await levels(), ['info', 'warn', 'info']);
  await click('Reset', row('Until restart'));
  await submit('Reset logging.level');
  assert.deepEqual(await levels(), ['info', 'info', 'info']);
});
