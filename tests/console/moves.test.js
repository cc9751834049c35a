import assert from 'node:assert/strict';
import { audit } from './support/audit.js';
import { button, click, open, row, scenario, see, seeColumn, submit } from './support/browser.js';
import { api, background, eventually, PORT_OFFSET } from './support/cluster.js';
import { LARGE_TEXT, produce, range } from './support/seed.js';

const topic = 'archive';

/** @param {number[]} expected */
const awaitReplicas = (expected) =>
  eventually(async () => {
    const [partition] = (await api('get', '/partitions', { topic })).items;
    assert.deepEqual(partition?.replicas.map(({ broker }) => broker).sort(), expected);
  });

function startFourthBroker() {
  const ports = { grpc: 9095, raft: 8004, raft_replicated: 8204, controller: 8104, http: 8084 };
  const listeners = Object.entries(ports).map(
    ([name, port]) => `--set listeners.${name}.bind=127.0.0.1:${port + PORT_OFFSET}`,
  );
  const controllers = [1, 2, 3].map((id) => `${id}@127.0.0.1:${9091 + id + PORT_OFFSET}`);
  return background(`gq-broker --node-id 4 --data-dir broker4 --set controllers=${controllers} ${listeners.join(' ')}`);
}

async function moveToFourthBroker() {
  await open(`partitions?q=${topic}`);
  await click('Move replica');
  await submit('Move replica of archive/0', { To: 'Broker 4' });
}

scenario('a replica moves to a new broker with progress, and that broker is drained and removed', async (t) => {
  await api('put', '/topics/{topic}', { topic }, { partitions: 1, replicas: 1 });
  t.after(startFourthBroker());
  for (const _ of range(20)) await produce(topic, { value: LARGE_TEXT });
  await open('brokers');
  await see('Up', row('Broker 4'));
  await api('patch', '/settings', {}, { set: { 'moves.bytes_per_second': '64KB' } });

  await open('moves');
  await click('Rebalance');
  await seeColumn('Plan', 'Broker', [1, 2, 3, 4]);
  await audit('dialog-rebalance');

  await moveToFourthBroker();
  await see('of 9.2 MB', row('Copying'));
  await audit('moves');
  await click('Cancel');
  await submit('Cancel move of archive/0');
  await see('No replicas are moving');
  await api('patch', '/settings', {}, { reset: ['moves.bytes_per_second'] });
  await moveToFourthBroker();
  await see('No replicas are moving');
  await awaitReplicas([4]);

  await open('brokers/4');
  await click('Drain');
  await see('1 move, 9.2 MB to copy.');
  await submit('Drain broker 4');
  await see('Broker 4 is drained');
  await click('Undrain');
  await submit('Undrain broker 4');
  await button('Undrain').waitFor({ state: 'detached' });
  await open('brokers/4');
  await click('Remove');
  await submit('Remove broker 4', { 'Type broker 4 to confirm': 'broker 4' });
  await open('brokers');
  await seeColumn('Brokers', 'Broker', ['Broker 1', 'Broker 2', 'Broker 3']);

  await open(`topics/${topic}?tab=settings`);
  await click('Set replicas');
  await submit('Set replicas of archive', { Replicas: '3' });
  await awaitReplicas([1, 2, 3]);
});
