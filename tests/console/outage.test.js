import assert from 'node:assert/strict';
import { audit } from './support/audit.js';
import { click, column, dialog, open, page, scenario, see, seeColumn } from './support/browser.js';
import { api, eventually, killBroker } from './support/cluster.js';

// Leaves only broker 1 running, so it is the last suite that uses the cluster.
scenario('a failover and then the loss of the majority appear without a reload', async (t) => {
  await eventually(() =>
    api(
      'post',
      '/topics/{topic}/partitions/{partition}/leader',
      { topic: 'partner.imports', partition: 0 },
      { broker: 3 },
    ),
  );
  await open('partitions?q=partner');
  await seeColumn('Partitions', 'Broker 3', ['Leader']);
  const killed = Date.now();
  killBroker(3);
  await eventually(async () => {
    const survivors = [...(await column('Partitions', 'Broker 1')), ...(await column('Partitions', 'Broker 2'))];
    assert.ok(survivors.includes('Leader'));
  });
  t.diagnostic(`the new leader was shown after ${Date.now() - killed} ms (target: 2000)`);
  await seeColumn('Partitions', 'Broker 3', ['Unreachable']);

  killBroker(2);
  await seeColumn('Partitions', 'Broker 2', ['Unreachable']);
  await see('Show broker 2');
  await see('Show broker 3');
  await audit('outage-partitions');
  await click('Why no leader?');
  await see(/\[2, 3\] are unreachable.*start those brokers/, dialog);
  await page.keyboard.press('Escape');
  await page.getByRole('link', { name: 'Overview' }).click();
  await see('1 of 3');
  await audit('outage-overview');
});
