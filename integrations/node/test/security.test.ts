import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { connect, URL } from './support/broker.js';
import { slow } from './support/marks.js';
import { Process } from './support/processes.js';
import { admin, allowJobs, CA, startSecuredBroker, urls } from './support/secured.js';

describe('an enforced broker with TLS', () => {
  let broker: Process;
  let ca: Buffer;
  let token: string;

  before(async () => {
    broker = await startSecuredBroker();
    ca = readFileSync(CA);
    await admin('POST', '/users', { name: 'shop', certificate_login: true });
    await admin('PUT', '/queues/mails', { jobs: true, partitions: 2 });
    await allowJobs('User:shop', 'mails');
    token = String((await admin('POST', '/tokens', { owner: 'shop' })).token);
  });
  after(() => broker.kill('SIGTERM'));

  test('runs jobs and schedules with a token that may not create queues', async (t) => {
    const queue = connect(t, 'mails', { urls, token, tls: { ca } });
    queue.work({ send: ({ payload }) => `sent to ${payload}` });
    assert.equal(await (await queue.enqueue('send', 'ada')).result(), 'sent to ada');
    await queue.schedules.put('yearly', { cron: '0 0 1 1 *', type: 'send', payload: 'all' });
    assert.equal(await queue.job(String((await queue.schedules.fire('yearly')).lastJobId)).result(), 'sent to all');
    const batch = queue.batch();
    await batch.enqueue('send', 'grace');
    assert.equal(await (await batch.seal('send', 'boss')).result(), 'sent to boss');
    await assert.rejects(connect(t, 'other', { urls, token, tls: { ca } }).enqueue('send'), { code: 'UNAUTHORIZED' });
  });

  slow('renews a lease with the token and the authority while the event loop is blocked', async (t) => {
    await admin('PUT', '/queues/renders', { jobs: true, partitions: 1, settings: { lease_ms: 3_000 } });
    await allowJobs('User:shop', 'renders');
    const queue = connect(t, 'renders', { urls, token: () => token, tls: { ca } });
    const job = await queue.enqueue('render', 1, { maxAttempts: 1 });
    queue.work({ render: () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10_000) });
    assert.equal(await job.result(), 'timed-out');
    assert.equal((await job.status())?.attempts, 1);
    assert.deepEqual(queue.log, []);
  });

  test('takes its settings from the environment', async () => {
    const env = { GQ_HTTP_URL: urls, GQ_TOKEN: token, GQ_TLS_CA: CA };
    const program = new Process(process.execPath, ['support/commonjs.cjs', 'mails'], env);
    assert.deepEqual([await program.exited, program.stderr], [0, '']);
  });

  test('logs in with a client certificate', async (t) => {
    const tls = { ca, cert: readFileSync('keys/shop.crt'), key: readFileSync('keys/shop.key') };
    assert.equal((await connect(t, 'mails', { urls, tls }).enqueue('other')).created, true);
  });

  test('calls the token function again after a failure or a rejection', async (t) => {
    let calls = 0;
    async function source() {
      if (++calls === 1) throw new Error('The provider is down.');
      return calls === 2 ? 'revoked' : token;
    }
    assert.equal((await connect(t, 'mails', { urls, tls: { ca }, token: source }).enqueue('other')).created, true);
    assert.equal(calls, 3);
  });

  test('names the setting that is missing or wrong', async (t) => {
    await assert.rejects(connect(t, 'mails', { urls, token }).enqueue('send'), {
      code: 'TLS_FAILED',
      message: /GQ_TLS_CA/,
    });
    const anonymous = connect(t, 'mails', { urls, tls: { ca } });
    await assert.rejects(anonymous.enqueue('send'), { code: 'UNAUTHENTICATED', message: /GQ_TOKEN/ });
    await assert.rejects(anonymous.work({ send() {} }).done, { code: 'UNAUTHENTICATED' });
    await assert.rejects(connect(t, 'mails', { urls: URL, retryForMs: 0 }).enqueue('send'), /https/);
  });
});
