import assert from 'node:assert/strict';
import { cli } from '#console/lib/cli.js';
import { audit } from './support/audit.js';
import { button, open, scenario, see } from './support/browser.js';
import { background, eventually, origin, PORT_OFFSET, shell, stopAll } from './support/cluster.js';

/** Replaces the cluster with an empty broker. @param {import('node:test').TestContext} t @param {number} offset @param {string[]} set */
async function startBroker(t, offset, set) {
  await stopAll();
  const kill = background(cli('gq dev', [], { dir: `dev-${offset}`, 'port-offset': PORT_OFFSET + offset, set }));
  t.after(kill);
  const base = origin(1 + offset);
  await eventually(async () => assert.ok((await fetch(`${base}/health/ready`)).ok));
  return { base, kill };
}

scenario('a listener on all addresses serves metrics, but no data', async () => {
  await stopAll();
  const set = ['bind=0.0.0.0:8081', 'advertised=127.0.0.1:8081', 'insecure=true'].map((s) => `listeners.http.${s}`);
  const script = `
    ip link set lo up
    ${cli('gq dev', [], { dir: 'dev-exposed', set })} >&2 &
    until curl -sf -o /dev/null 127.0.0.1:8081/health/ready; do sleep 0.2; done
    for path in metrics api/v1/topics; do curl -s -o /dev/null -w '%{http_code} ' 127.0.0.1:8081/$path; done
    curl -s 127.0.0.1:8081/console/`;
  // In a network namespace of its own, the port is not exposed to this machine's network.
  const user = process.getuid?.() === 0 ? '' : '--map-root-user';
  const output = await shell(`timeout -s KILL 60 unshare ${user} --net --pid --kill-child --mount-proc sh`, script);
  assert.match(output, /^200 403 .*Set http\.api/s);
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
