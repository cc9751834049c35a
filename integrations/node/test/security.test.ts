import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { BOOTSTRAP, connect, startBroker, URL } from './support/broker.js';
import { Process, run } from './support/processes.js';

const urls = URL.replace('http:', 'https:');
const CA = resolve('keys/ca.crt');

describe('an enforced broker with TLS', () => {
  const admin = (command: string) =>
    run('bin/gq-admin', command.split(' '), {
      ...BOOTSTRAP,
      GQ_TLS_CA: CA,
      GQ_USER: 'admin',
      GQ_PASSWORD_FILE: 'password',
    });
  let broker: Process;
  let ca: Buffer;
  let token: string;

  before(async () => {
    writeFileSync('password', 'correct horse battery staple\n');
    await run('scripts/make-certificates.sh', ['keys', 'broker,127.0.0.1', 'shop']);
    ca = readFileSync(CA);
    const tls = ['protocol=tls', 'tls.cert_file=keys/broker.crt', 'tls.key_file=keys/broker.key', `tls.ca_file=${CA}`];
    broker = await startBroker([
      ...['grpc', 'raft', 'raft_replicated', 'controller', 'http'].flatMap((name) =>
        tls.map((s) => `listeners.${name}.${s}`),
      ),
      'listeners.grpc.tls.client_auth=optional',
      'listeners.http.tls.client_auth=optional',
      'peer_identities=broker',
      'security.mode=enforced',
      'security.admin_password_file=password',
    ]);
    await Promise.all([admin('create-user shop --certificate'), admin('create-queue mails --jobs --partitions 2')]);
    [token] = await Promise.all([
      admin('create-token shop'),
      admin('grant shop --operation read --operation write --topic mails --queue mails'),
    ]);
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

  test('takes its settings from the environment', async () => {
    const env = { GQ_HTTP_URL: urls, GQ_TOKEN: token, GQ_TLS_CA: CA };
    const program = new Process(process.execPath, ['support/commonjs.cjs', 'mails'], env);
    assert.deepEqual([await program.exited, program.stderr], [0, '']);
  });

  test('logs in with a client certificate', async (t) => {
    const tls = { ca, cert: readFileSync('keys/shop.crt'), key: readFileSync('keys/shop.key') };
    assert.equal((await connect(t, 'mails', { urls, tls }).enqueue('other')).created, true);
  });

  test('settles a job once the token function returns a valid token again', async (t) => {
    let rejections = 0;
    const queue = connect(t, 'mails', { urls, tls: { ca }, token: async () => (rejections-- > 0 ? 'expired' : token) });
    const producer = connect(t, 'mails', { urls, tls: { ca }, token });
    queue.work({
      rotate({ attempt }) {
        rejections = 4;
        return attempt;
      },
    });
    assert.equal(await (await producer.enqueue('rotate')).result(), 1);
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
