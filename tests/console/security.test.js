import assert from 'node:assert/strict';
import { after, describe } from 'node:test';
import { audit } from './support/audit.js';
import {
  button,
  click,
  column,
  context,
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
  WIDE,
} from './support/browser.js';
import { eventually } from './support/cluster.js';
import { PASSWORD, startEnforcedBroker } from './support/enforced.js';
import { checkScreen, SECURED_SCREENS } from './support/screens.js';
import { MARKUP } from './support/seed.js';

const CLUSTER = 'production <eu> 100%';

/** @type {Awaited<ReturnType<typeof startEnforcedBroker>>} */
let broker;

/** Opens a view in a new session. The first call starts the broker. @param {string} user @param {string} view */
async function openAs(user, view, password = PASSWORD) {
  broker ??= await startEnforcedBroker(50, [`cluster_name=${CLUSTER}`]);
  await page.goto('about:blank');
  await context.clearCookies();
  await page.goto(`${broker.base}/console/#/${view}`);
  await see(CLUSTER);
  await fill({ User: user, Password: password }, page);
  await click('Log in');
  await see(`Logged in as ${user}`);
}

/** Calls the API in the session of the page. @type {ApiCall} */
const api = (...args) => page.evaluate(`import('./lib/api.js').then(({ api }) => api(...${JSON.stringify(args)}))`);

/** Checks the equivalent command, and submits the dialog. @param {string} name @param {Record<string, string>} values @param {string} command */
async function apply(name, values, command) {
  await fill(values);
  assert.equal(await shownCommand(), command);
  await submit(name);
}

/** Copies the secret that the dialog shows, and checks that nothing else keeps it. @param {string} kind */
async function takeSecret(kind) {
  await click(`Copy ${kind}`);
  const secret = await page.evaluate(() => navigator.clipboard.readText());
  assert.equal(await dialog.getByRole('textbox').inputValue(), secret);
  await click('Done');
  await dialog.waitFor({ state: 'hidden' });
  const stored = await page.evaluate(() => JSON.stringify([location.href, localStorage, sessionStorage]));
  assert.ok(!(stored + (await page.content())).includes(secret));
  assert.equal(await page.locator('input.secret').count(), 0);
  return secret;
}

/** @param {Record<string, string>} values @param {string} command */
async function grant(values, command) {
  await click('Add ACLs');
  await fill(values);
  await click('Preview changes');
  await apply('Add ACLs', {}, command);
}

describe('an enforced cluster', () => {
  after(() => broker?.kill());

  essential('security: the superuser logs in and opens every screen', async () => {
    await openAs('admin', '');
    for (const screen of SECURED_SCREENS) await checkScreen(screen, broker.base);
  });

  scenario('security: the shell names the cluster and fits, and the overview shows the last backup', async () => {
    await openAs('admin', '');
    await see(CLUSTER, page.getByRole('main'));
    await eventually(async () => assert.equal(await page.title(), `${CLUSTER} · Overview · gq console`));
    const tile = page.locator('.stats > div').filter({ hasText: 'Last backup' });
    await see('gq-admin backup --to', tile);
    await page.setViewportSize({ width: 1280, height: 800 });
    const clipped = await page
      .locator('.sidebar, .sidebar nav')
      .evaluateAll((all) => all.filter((element) => element.scrollHeight > element.clientHeight).length);
    assert.equal(clipped, 0);
    await page.setViewportSize(WIDE);
    await audit('overview-named');
    await broker.asAdmin('gq-admin backup --to backup');
    await see(/ago|now/, tile);
  });

  essential('security: a user is created, changed, disabled and deleted', async () => {
    await openAs('admin', 'security');
    await click('Create user');
    await fill({ Name: 'ana@shop', Roles: 'analysts, billing' });
    assert.equal(await shownCommand(), 'gq-admin create-user ana@shop --role analysts,billing');
    await audit('create-user');
    await click('Create user', dialog);
    await see('Copy this password now');
    await audit('secret');
    const password = await takeSecret('password');
    await follow('ana@shop');
    await click('Edit');
    await apply(
      'Change user ana@shop',
      { Roles: '', Kind: 'superuser' },
      "gq-admin alter-user --roles '' ana@shop --superuser true",
    );
    await see('A superuser needs none.');

    await openAs('ana@shop', 'security', password);
    await follow('admin');
    await see('Superuser');
    await openAs('admin', 'security/users/ana%40shop');
    await click('Set password');
    await fill({ Password: 'typed', 'New password': 'first attempt', 'Repeat password': 'second attempt' });
    await click('Set password of ana@shop');
    await see('The two passwords differ.');
    await apply(
      'Set password of ana@shop',
      { 'Repeat password': 'first attempt' },
      'gq-admin set-password ana@shop --password-file new.password',
    );
    await click('Disable');
    await apply('Disable user ana@shop', {}, 'gq-admin disable-user ana@shop');
    await click('Enable');
    await apply('Enable user ana@shop', {}, 'gq-admin enable-user ana@shop');
    await click('Delete');
    await apply('Delete user ana@shop', { 'Type ana@shop to confirm': 'ana@shop' }, 'gq-admin delete-user ana@shop');
    await see('Deleted user');
    await row('ana@shop').waitFor({ state: 'detached' });
  });

  scenario('security: the presets add what a client needs, and a user has ACLs, tokens and quotas', async () => {
    await openAs('admin', '');
    await api('post', '/users', {}, { name: 'shop', roles: ['apps'] });
    await api('post', '/users', {}, { name: 'workshop' });
    await api('post', '/tokens', {}, { owner: 'workshop', description: 'not for shop' });
    await api('put', '/queues/{queue}', { queue: 'emails' }, { jobs: true, partitions: 1 });
    await open('security/users/shop', broker.base);
    await grant({ Topic: 'shop.', Match: 'prefixed' }, 'gq-admin grant shop --operation write --topic shop. --prefix');
    await grant(
      { Principal: 'role:apps', Access: 'consumer', Topic: 'orders', Group: MARKUP },
      `gq-admin grant Role:apps --operation read --topic orders --group '${MARKUP.replace("'", "'\\''")}'`,
    );
    await grant(
      { Access: 'worker', Queue: 'emails' },
      'gq-admin grant shop --operation read --topic emails --group emails',
    );
    await grant(
      { Access: 'enqueuer', Queue: 'emails' },
      'gq-admin grant shop --operation write --topic emails && gq-admin grant shop --operation describe --group emails',
    );
    await grant(
      { Access: 'custom', Name: 'shop.payments', Operation: 'all', Permission: 'deny', 'From IP address': '10.0.0.7' },
      'gq-admin grant shop --operation all --topic shop.payments --deny --host 10.0.0.7',
    );
    await click('Add ACLs');
    await fill({ Topic: 'shop.*' });
    await click('Preview changes');
    await see('is a wildcard only as a whole');
    await fill({ Access: 'consumer', Topic: 'orders', Group: MARKUP });
    await click('Preview changes');
    await audit('add-acls');
    await page.keyboard.press('Escape');

    await click('Set quota');
    await apply(
      'Set quota',
      { 'Produce per second': '1536KB', 'Requests per second': '200' },
      'gq-admin set-quota --user shop --producer-byte-rate 1536KB --request-rate 200',
    );
    await click('Create token');
    await click('Create token', dialog);
    const token = await takeSecret('token');
    await seeColumn('Tokens', 'Description', ['–']);
    await seeColumn('Quotas', 'Produce', ['1.5 MB/s']);
    await see(MARKUP);
    await audit('user');

    const post = `curl -sf --noproxy '*' --cacert keys/ca.crt -H 'Authorization: Bearer ${token}' --json`;
    await broker.asAdmin(`${post} '{"id":"welcome","payload":1}' ${broker.base}/api/v1/queues/emails/jobs`);
    assert.match(
      await broker.asAdmin(`${post} '{"worker":"w","wait_ms":10000}' ${broker.base}/api/v1/queues/emails/leases`),
      /welcome/,
    );

    await click('Revoke');
    await submit((await dialog.getByRole('heading').innerText()).trim());
    await see('No tokens');
    await click('Remove', row(MARKUP));
    await broker.asAdmin(await shownCommand());
    await click('Remove ACL');
    await see('The ACL had already been removed.');
    await open('security?tab=acls&resource=shop.payments', broker.base);
    await seeColumn('ACLs', 'Permission', ['Allow', 'Deny']);
    await audit('acls');
    await click('Remove', row('Deny'));
    await apply('Remove ACL', {}, 'gq-admin revoke shop --operation all --topic shop.payments --deny --host 10.0.0.7');
    await seeColumn('ACLs', 'Permission', ['Allow']);
  });

  scenario('security: quotas and tenants are set, changed and deleted', async () => {
    await openAs('admin', 'security?tab=quotas&q=default');
    await click('Set quota');
    await apply(
      'Set quota',
      { 'Applies to': 'default-user', 'Consume per second': '5MB', 'New connections per second': '0.5' },
      'gq-admin set-quota --default-user --consumer-byte-rate 5MB --connection-creation-rate 0.5',
    );
    await click('Edit');
    await apply(
      'Change quota of each user by default',
      { 'New connections per second': '' },
      'gq-admin set-quota --default-user --connection-creation-rate 0',
    );
    await seeColumn('Quotas', 'New connections', ['–']);
    await seeColumn('Quotas', 'Consume', ['5 MB/s']);
    await audit('quotas');
    await click('Delete');
    await apply('Delete quota', {}, 'gq-admin delete-quota --default-user');
    await see('No matches');

    await open('security?tab=tenants&q=globex', broker.base);
    await click('Create tenant');
    await apply(
      'Create tenant',
      { Name: 'globex', Topics: '1', 'Stored bytes': '50GB' },
      'gq-admin set-tenant globex --max-topics 1 --max-bytes 50GB',
    );
    await api('put', '/topics/{topic}', { topic: 'globex.orders' }, { partitions: 2 });
    await click('Create tenant');
    await fill({ Name: 'globex' });
    await click('Create tenant', dialog);
    await see('Tenant globex already exists.');
    await page.keyboard.press('Escape');
    await click('Edit');
    await apply(
      'Change limits of globex',
      { Topics: '', Partitions: '2' },
      'gq-admin set-tenant globex --max-topics 0 --max-partitions 2 --max-bytes 50GB',
    );
    await seeColumn('Tenants', 'Partitions', ['2 of 2']);
    await audit('tenants');
    await click('Delete');
    await apply('Delete tenant globex', { 'Type globex to confirm': 'globex' }, 'gq-admin delete-tenant globex');
    await see('No matches');
  });

  scenario('security: a tenant administrator sees the tenant, and a user only their account', async () => {
    await openAs('admin', '');
    await api('put', '/tenants/{tenant}', { tenant: 'acme' }, { topics_max: 20 });
    await api('post', '/users', {}, { name: 'acme.admin', tenant_admin: true, password: PASSWORD });
    await api('post', '/users', {}, { name: 'acme.bob', password: PASSWORD });

    await openAs('acme.admin', 'security');
    await seeColumn('Users', 'User', ['acme.admin', 'acme.bob']);
    await audit('users-of-tenant');
    await follow('Tenants');
    await seeColumn('Tenants', 'Topics', ['0 of 20']);
    assert.equal(await button('Create tenant').count(), 0);
    await follow('Mode');
    await see('Only a superuser can change the mode.');
    assert.ok(await button('Switch to open').isDisabled());

    await openAs('acme.bob', 'account');
    await click('Change password');
    await submit('Change password', { 'New password': 'a new one: 100%', 'Repeat password': 'a new one: 100%' });
    await click('Create token');
    await fill({ Description: MARKUP });
    await click('Create token', dialog);
    await takeSecret('token');
    await seeColumn('Tokens', 'Description', [MARKUP]);
    await audit('account');
    await openAs('acme.bob', '', 'a new one: 100%');
    const tabs = ['', 'acls', 'quotas', 'audit'].map((tab) => `security?tab=${tab}`);
    for (const view of [...tabs, 'security/users/admin', 'connections', 'doctor', 'brokers', 'moves']) {
      await open(view, broker.base);
      await see('You do not have access');
      assert.equal(await page.getByRole('alert').count(), 0, view);
    }
    await audit('no-access');

    await openAs('admin', 'security?tab=audit');
    await audit('audit-log');
    await fill({ Event: 'denial', Period: '1', User: 'acme.bob', 'Search the audit log': 'list-quotas' }, page);
    await eventually(async () =>
      assert.deepEqual([...new Set(await column('Audit log', 'Operation'))], ['list-quotascluster']),
    );
  });

  scenario('security: the mode changes after a warning', async () => {
    await openAs('admin', 'security?tab=mode');
    await click('Switch to observe');
    await see('without a login', dialog);
    await apply(
      'Switch to observe mode',
      { 'Type observe to confirm': 'observe' },
      'gq-admin set-security-mode observe',
    );
    await see('Observe mode', page.locator('.sidebar'));
    await audit('mode');
    await click('Switch to enforced');
    await see('You can lock out yourself', dialog);
    await audit('mode-warning');
    await apply(
      'Switch to enforced mode',
      { 'Type enforced to confirm': 'enforced' },
      'gq-admin set-security-mode enforced',
    );
    await see('Current mode', row('Every client must log in'));
  });
});
