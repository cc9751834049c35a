import assert from 'node:assert/strict';
import { cli } from '#console/lib/cli.js';
import { audit } from './support/audit.js';
import { button, open, scenario, see } from './support/browser.js';
import { background, eventually, origin, PORT_OFFSET } from './support/cluster.js';

/** Starts a separate, empty broker. @param {import('node:test').TestContext} t @param {number} offset @param {string[]} set */
async function startBroker(t, offset, set) {
  const kill = background(cli('gq dev', [], { dir: `dev-${offset}`, 'port-offset': PORT_OFFSET + offset, set }));
  t.after(kill);
  const base = origin(1 + offset);
  await eventually(async () => assert.ok((await fetch(`${base}/health/ready`)).ok));
  return { base, kill };
}

scenario('a listener on all addresses serves metrics, but no data', async (t) => {
  const port = 8091 + PORT_OFFSET;
  const { base } = await startBroker(t, 10, [
    `listeners.http.bind=0.0.0.0:${port}`,
    `listeners.http.advertised=127.0.0.1:${port}`,
    'listeners.http.insecure=true',
  ]);
  assert.equal((await fetch(`${base}/metrics`)).status, 200);
  assert.equal((await fetch(`${base}/api/v1/topics`)).status, 403);
  assert.match(await (await fetch(`${base}/console/`)).text(), /Set http\.api/);
});

scenario(
  'an empty, read-only broker explains each screen, disables changes and is reported when it stops',
  async (t) => {
    const { base, kill } = await startBroker(t, 30, ['http.api=read']);
    const hints = {
      groups: 'No consumer groups yet',
      queues: 'No queues yet',
      jobs: 'No job queues yet',
      schedules: 'Nothing is scheduled',
      topics: 'No topics yet',
    };
    for (const [view, hint] of Object.entries(hints)) {
      await open(view, base);
      await see(hint);
    }
    await see('Read-only');
    assert.ok(await button('Create topic').isDisabled());
    kill();
    await see('This broker is not responding.');
    await see('Disconnected');
    await audit('empty-disconnected');
  },
);
