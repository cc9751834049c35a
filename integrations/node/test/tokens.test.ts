import assert from 'node:assert/strict';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { after, before, describe, type TestContext, test } from 'node:test';
import { inspect } from 'node:util';
import { clientCredentialsGrant, Queue, type QueueOptions } from 'gq-jobs';
import { connect, gate, range } from './support/broker.js';
import { slow } from './support/marks.js';
import { eventually, Process } from './support/processes.js';
import { ISSUER, jwt, PUBLIC_KEYS, SECRET, startProvider } from './support/provider.js';
import { admin, allowJobs, CA, startSecuredBroker, urls } from './support/secured.js';

const REJECTION: [number, string] = [401, '{"error": "invalid_client"}'];

const open = (t: TestContext, options: QueueOptions) =>
  connect(t, 'mails', { urls, tls: { ca: readFileSync(CA) }, ...options });

/** The client takes its lifetime for a second, while the broker accepts it for much longer. */
const soonRefreshed = () => jwt(600, { iat: Math.floor(Date.now() / 1_000) + 599 });

describe('token sources, on a broker that allows no clock skew', () => {
  let broker: Process;

  before(async () => {
    broker = await startSecuredBroker();
    await admin('PUT', '/issuers/corp', { url: ISSUER, audiences: ['gq'], clock_skew_ms: 0, keys: PUBLIC_KEYS });
    await admin('PUT', '/queues/mails', { jobs: true, partitions: 1, settings: { lease_ms: 600_000 } });
    await allowJobs('User:corp:shop', 'mails');
  });
  after(() => broker.kill('SIGTERM'));

  test('concurrent calls share one request to the provider', async (t) => {
    const provider = await startProvider(t);
    const queue = open(t, { token: provider.grant() });
    await Promise.all(range(40).map(() => queue.counts()));
    assert.equal((await queue.enqueue('other')).created, true);
    assert.deepEqual(provider.requests, [{ grant_type: 'client_credentials', scope: 'gq jobs' }]);
  });

  slow('an idle queue refreshes after 70 to 85 percent of the lifetime', async (t) => {
    const timers = t.mock.method(globalThis, 'setTimeout');
    // With iat in the future, the lifetime does not depend on how long the test takes.
    const token = () => jwt(2_000, { iat: Math.floor(Date.now() / 1_000) + 1_000 });
    await Promise.all(range(30).map(() => open(t, { token }).counts()));
    const delays = timers.mock.calls.map((call) => Number(call.arguments[1])).filter((ms) => ms > 500_000);
    assert.equal(delays.length, 30);
    assert.ok(
      delays.every((ms) => ms >= 699_000 && ms <= 851_000),
      String(delays),
    );

    const provider = await startProvider(t, 3);
    await open(t, { token: provider.grant() }).counts();
    await eventually(() => provider.issued.length >= 3);
  });

  for (const [trouble, fail] of Object.entries({
    stalls: () => new Promise<string>(() => {}),
    fails: () => Promise.reject(new Error('The provider is down.')),
  })) {
    test(`calls use the old token while the source ${trouble}`, async (t) => {
      let calls = 0;
      const queue = open(t, { retryForMs: 0, token: () => (++calls === 1 ? soonRefreshed() : fail()) });
      await queue.counts();
      await eventually(() => calls >= (trouble === 'stalls' ? 2 : 3));
      assert.equal((await queue.enqueue('other')).created, true);
    });
  }

  test('an expired token is replaced within the call', async (t) => {
    const tokens = [jwt(), jwt(-5)];
    assert.equal((await open(t, { retryForMs: 0, token: () => String(tokens.pop()) }).enqueue('other')).created, true);
    assert.deepEqual(tokens, []);
  });

  test('errors tell a fixed token from a stale source', async (t) => {
    const expired = jwt(-5);
    const fixed = { code: 'LOGIN_EXPIRED', retriable: false, message: /GQ_TOKEN_FILE/ };
    await assert.rejects(open(t, { token: expired }).counts(), fixed);
    const stale = { code: 'TOKEN_FAILED', retriable: true, message: /no valid one yet/ };
    await assert.rejects(open(t, { token: () => expired, retryForMs: 0 }).counts(), stale);
    await assert.rejects(open(t, { token: () => jwt(600, { aud: 'other' }) }).counts(), { code: 'UNAUTHENTICATED' });
  });

  for (const response of [[503, ''] as [number, string], REJECTION]) {
    slow(`a worker outlasts the status ${response[0]} for longer than its token`, async (t) => {
      const provider = await startProvider(t, 3);
      const queue = open(t, { token: provider.grant() });
      const producer = open(t, { token: jwt() });
      const [started, finish] = [gate(), gate()];
      async function hold({ attempt }: { attempt: number }) {
        started.open();
        await finish;
        return attempt;
      }
      queue.work({ hold }, { concurrency: 2 });
      const job = await producer.enqueue('hold');
      await started;

      provider.response = response;
      await eventually(() => queue.log.some((line) => line.startsWith('Leasing from mails failed')));
      const witness = open(t, { token: provider.issued.at(-1) });
      await eventually(async () => (await witness.counts().catch(({ code }) => code)) === 'LOGIN_EXPIRED');
      finish.open();
      const requests = provider.requests.length;
      await eventually(() => provider.requests.length > requests);
      provider.response = undefined;

      assert.equal(await job.result(), 1);
      assert.equal(await (await producer.enqueue('hold')).result(), 1);
      for (const secret of [SECRET, ...provider.issued]) assert.ok(!queue.log.join().includes(secret));
    });
  }

  test('a wrong secret fails calls and a new worker without being shown', async (t) => {
    const token = (await startProvider(t)).grant('mistyped-secret');
    const queue = open(t, { token });
    const error = await queue.counts().catch((error) => error);
    assert.deepEqual([error.code, error.retriable], ['TOKEN_FAILED', false]);
    assert.match(error.message, /invalid_client \(\.\.\. in Basic \.\.\. is wrong\)/);
    await assert.rejects(queue.work({ send() {} }).done, { code: 'TOKEN_FAILED' });
    assert.doesNotMatch(inspect([error, token, queue], { depth: null, showHidden: true }), /mistyped/);
  });

  test('an unusable response is an outage', async (t) => {
    const provider = await startProvider(t);
    for (const [status, body, message] of [
      [200, '<html>', /returned no access_token/],
      [200, '{"access_token": "two\\nlines"}', /printable ASCII/],
      [200, 'x'.repeat(10 << 20), /EXCEEDED_MAX_SIZE/],
      [307, '', /HTTP status 307/],
      [403, '<html>', /HTTP status 403/],
    ] as const) {
      provider.response = [status, body];
      await assert.rejects(open(t, { token: provider.grant(), retryForMs: 0 }).counts(), { retriable: true, message });
    }
  });

  test('the secret goes only to a provider with a trusted certificate, or on loopback', async (t) => {
    const { tokenUrl, requests } = await startProvider(t);
    const login = { clientId: 'shop', clientSecret: SECRET };
    await assert.rejects(clientCredentialsGrant({ tokenUrl, ...login })(), /UNABLE_TO_VERIFY/);
    assert.deepEqual(requests, []);
    for (const tokenUrl of ['http://provider.invalid/token', 'https://shop:hunter2@provider.invalid', 'hunter2']) {
      assert.throws(() => clientCredentialsGrant({ tokenUrl, ...login }), /^(?!.*hunter2).*must use https/);
    }
  });

  for (const [encoding, start] of [
    ['utf8', ''],
    ['utf8', '\uFEFF'],
    ['utf16le', '\uFEFF'],
  ] as const) {
    test(`a token file in ${encoding}${start && ' with a byte order mark'} is read again`, async (t) => {
      writeFileSync('token', jwt(-5));
      const queue = open(t, { tokenFile: 'token', retryForMs: 0 });
      await assert.rejects(queue.counts(), /has expired/);
      writeFileSync('next', `${start}${jwt()}\u00A0\r\n`, encoding);
      renameSync('next', 'token');
      assert.equal((await queue.enqueue('other')).created, true);
    });
  }

  test('an unusable token file is reported without its name', async (t) => {
    const message = /^(?!.*hunter2).*GQ_TOKEN_FILE cannot be read \(ENOENT\)/;
    await assert.rejects(open(t, { tokenFile: 'hunter2', retryForMs: 0 }).counts(), { message });
    writeFileSync('huge', 'x'.repeat(1_000_000));
    await assert.rejects(open(t, { tokenFile: 'huge', retryForMs: 0 }).counts(), /longer than any token/);
    assert.throws(() => new Queue('a', { urls: 'http://broker.invalid', tokenFile: 'token' }), /unencrypted/);
    assert.throws(() => new Queue('a', { token: 't', tokenFile: 'token' }), /either/);
  });

  test('GQ_TOKEN_FILE applies unless GQ_TOKEN is set, and keeps no process alive', async () => {
    writeFileSync('token', jwt());
    for (const login of [{ GQ_TOKEN_FILE: 'token' }, { GQ_TOKEN_FILE: 'missing', GQ_TOKEN: jwt() }]) {
      const env = { GQ_HTTP_URL: urls, GQ_TLS_CA: CA, ...login };
      const program = new Process(process.execPath, ['support/commonjs.cjs', 'mails'], env);
      assert.deepEqual([await program.exited, program.stderr], [0, '']);
    }
  });
});
