import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect, range, rest } from './support/broker.js';
import { leaderOf, withCluster } from './support/cluster.js';
import { eventually, Process } from './support/processes.js';

test('an Express application fulfils every order while a broker is killed', async (t) => {
  await withCluster(async () => {
    const queue = { jobs: true, partitions: 3, settings: { lease_ms: 4_000, retry_first_ms: 50 } };
    await Promise.all(['payments', 'invoices'].map((name) => rest('PUT', `/queues/${name}`, queue)));
    const { urls, kill } = await eventually(() => leaderOf('payments'));
    const start = (program: string) => new Process(process.execPath, [`shop/${program}.js`], { GQ_HTTP_URL: urls });
    const [server, workers] = [start('server'), [start('worker'), start('worker')]];
    const programs = [server, ...workers];
    t.after(() => Promise.all(programs.map((program) => program.kill())));
    const shop = `http://127.0.0.1:${await eventually(() => /port (\d+)\n/.exec(server.stdout)?.[1])}`;

    let [orders, last] = [0, Infinity];
    const customer = async () => {
      while (orders < last) {
        const cents = orders++;
        const request = { method: 'PUT', headers: { 'content-type': 'application/json' } };
        const response = await fetch(`${shop}/orders/${cents}`, { ...request, body: JSON.stringify({ cents }) });
        assert.equal(response.status, 202, await response.text());
      }
    };
    const customers = Promise.all(range(4).map(customer));
    await Promise.race([customers, eventually(() => orders >= 50 && workers.every(({ stdout }) => stdout))]);
    kill();
    last = orders + 50;
    await customers;

    const invoices = await Promise.all(
      range(orders).map(async (id) => (await fetch(`${shop}/orders/${id}/invoice`)).text()),
    );
    assert.deepEqual(
      invoices,
      range(orders).map((id) => `Invoice ${id}: ${id} cents`),
    );
    for (const name of ['payments', 'invoices']) {
      const { completed, dead } = await eventually(() => connect(t, name, { urls }).counts());
      assert.deepEqual([completed, dead], [orders, 0]);
    }
    assert.deepEqual(await Promise.all(programs.map((program) => program.kill('SIGTERM'))), [0, 0, 0]);
  });
});
