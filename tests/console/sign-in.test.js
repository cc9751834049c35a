import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { DEFAULTS, issuerCommand, settingsOf } from '#console/screens/security/issuer-settings.js';
import { audit } from './support/audit.js';
import {
  button,
  click,
  context,
  dialog,
  fill,
  page,
  row,
  scenario,
  see,
  seeColumn,
  shownCommand,
  submit,
} from './support/browser.js';
import { DIR, origin, PORT_OFFSET } from './support/cluster.js';
import { PASSWORD, startEnforcedBroker } from './support/enforced.js';
import { CLIENT_ID, CLIENT_SECRET, startProvider } from './support/provider.js';

const OFFSET = 85;
const SIGN_IN = 'Sign in with 127.0.0.2';

/** Starts a provider, and a broker that is its client but has no issuer yet. @param {import('node:test').TestContext} t */
async function startBoth(t) {
  const redirectUrl = `${origin(1 + OFFSET).replace('http:', 'https:')}/api/v1/session/oidc/callback`;
  const provider = await startProvider(8080 + PORT_OFFSET + OFFSET, redirectUrl, { ann: ['staff', 'on call'] });
  t.after(provider.stop);
  writeFileSync(`${DIR}/client-secret`, `${CLIENT_SECRET}\n`);
  const settings = {
    issuer_url: provider.url,
    client_id: CLIENT_ID,
    client_secret_file: 'client-secret',
    redirect_url: redirectUrl,
    scopes: 'openid,groups',
  };
  const broker = await startEnforcedBroker(
    OFFSET,
    Object.entries(settings).map(([name, value]) => `security.oidc.console.${name}=${value}`),
  );
  t.after(broker.kill);
  await context.clearCookies(); // Browsers share cookies between the ports of a host.
  t.after(() => context.clearCookies());
  return { provider, ...broker };
}

/** @param {string} base @param {string} tab */
async function openAsAdmin(base, tab) {
  await page.goto(`${base}/console/#/security?tab=${tab}`);
  await fill({ User: 'admin', Password: PASSWORD }, page);
  await click('Log in');
  await see('Logged in as admin');
}

/** @param {string} account */
async function signInAs(account) {
  await click(SIGN_IN);
  await page.getByLabel('Account').fill(account);
  await click('Continue');
}

/** @param {Record<string, string>} values */
async function preview(values) {
  await fill(values);
  await click('Preview changes', dialog);
}

scenario('an administrator adds an issuer, and its users sign in there', async (t) => {
  const { provider, base, asAdmin } = await startBoth(t);
  await asAdmin('gq-admin create-topic orders && gq-admin create-topic payroll');
  await asAdmin("gq-admin grant '*' --operation read --topic news");

  // Without the issuer, the login page reports the mistake.
  await page.goto(`${base}/console/`);
  await click(SIGN_IN);
  await see('Single sign-on is not set up correctly.');

  // The plan of a new issuer shows its keys and the existing grants.
  await openAsAdmin(base, 'issuers');
  await see('No issuers');
  await click('Add issuer');
  const values = { Alias: 'corp', Audiences: `gq\n${CLIENT_ID}`, 'Roles claim': 'groups' };
  await preview({ ...values, 'Issuer URL': `${provider.url}/missing` });
  await see('Its signing keys cannot be fetched', dialog);
  await preview({ 'Issuer URL': provider.url });
  await see('Signing keys: first', dialog);
  await seeColumn('Existing grants', 'Principal', ['All users']);
  await audit('issuer-plan');
  assert.match(await asAdmin(`${await shownCommand()} --dry-run`), /as users corp:\*/);
  await submit('Add issuer');
  await see('1 key', row('corp'));
  await audit('issuers');

  await click('Add issuer');
  await preview({ ...values, 'Issuer URL': provider.url });
  await see('Issuer corp already exists.', dialog);
  await click('Cancel', dialog);

  // The ACL form accepts the provider's users and roles.
  await page.goto(`${base}/console/#/security?tab=acls`);
  for (const Principal of ['Role:corp:staff', 'User:corp:bob', 'corp:eve']) {
    await click('Add ACLs');
    await preview({ Principal, Topic: 'orders' });
    assert.match(await shownCommand(), /^gq-admin grant (Role|User):corp:\w+ /);
    await submit('Add ACLs');
  }
  await page.getByRole('link', { name: 'corp:bob' }).click();
  await seeColumn('ACLs', 'Principal', ['corp:bob']);
  await click('Log out');

  // The login page reports an outage and a refusal.
  await button(SIGN_IN).waitFor();
  await page.goto(`${base}/console/#/topics?q=r`);
  provider.stop();
  await click(SIGN_IN);
  await see('The broker cannot reach the identity provider.');
  await provider.start();
  await click(SIGN_IN);
  await click('Cancel');
  await see('The identity provider denied the sign-in');
  await audit('sign-in-denied');

  // A user returns to the page that they asked for, with the rights of their roles.
  const callback = page.waitForRequest(/\/callback\?/);
  await signInAs('ann');
  await see('Logged in as corp:ann');
  assert.equal(page.url(), `${base}/console/#/topics?q=r`);
  await seeColumn('Topics', 'Topic', ['orders']);
  const cookies = (await context.cookies(base)).map(({ secure, httpOnly, sameSite }) => [secure, httpOnly, sameSite]);
  assert.deepEqual(cookies, [[true, true, 'Strict']]);
  assert.equal((await (await callback).allHeaders())['sec-fetch-site'], 'cross-site');

  await page.goto((await callback).url());
  await page.getByRole('link', { name: 'Logged in as corp:ann' }).click();
  await see('Role:corp:on call');
  await audit('account-of-provider');

  // The ID token is no bearer token, although the issuer lists its audience.
  const token = provider.idTokens.at(-1) ?? '';
  await click('Log out');
  await click('Use a token');
  await fill({ Token: token }, page);
  await click('Log in');
  await see('Authentication failed');
  await click('Use a password');

  await openAsAdmin(base, 'issuers');
  await click('Check a token');
  await fill({ JWT: token });
  await click('Check', dialog);
  await see("issued to the console's client", dialog);
  await audit('check-token');
  await click('Done', dialog);
  await click('Log out');

  // A change of the issuer ends the session, and its rules apply to the next sign-in.
  await click(SIGN_IN); // The provider still knows the browser.
  await see('Logged in as corp:ann');
  await page.goto(`${base}/console/#/topics`);
  await asAdmin('gq-admin set-issuer corp --require hd=example.com --yes');
  await click(SIGN_IN);
  await see('this cluster does not accept the result');
  assert.match(await asAdmin('gq-admin audit'), /claim \/hd: missing/);

  // The plans of a change and a deletion show what they affect.
  await openAsAdmin(base, 'issuers');
  await click('Edit', row('corp'));
  await preview({});
  await see('Nothing changes.', dialog);
  await preview({ 'Required claims': '', 'Clock skew': '5s' });
  await seeColumn('Changed settings', 'Setting', ['Required claims', 'Clock skew']);
  assert.match(await asAdmin(`${await shownCommand()} --dry-run`), /required_claims: .* -> \{\}/);
  await audit('issuer-change');
  await submit('Change issuer corp');

  await click('Delete', row('corp'));
  await seeColumn('Deleted ACLs', 'Principal', ['Role corp:staff', 'corp:bob', 'corp:eve']);
  await audit('issuer-deletion');
  await submit('Delete issuer corp', { 'Type corp to confirm': 'corp' });
  await see('No issuers');
});

test("an issuer's form reads claims as the command line does, and clears what it empties", () => {
  const before = { ...DEFAULTS, roles: '/groups', source: 'url', keysUrl: 'https://keys.test' };
  assert.equal(issuerCommand('corp', DEFAULTS, before), "gq-admin set-issuer corp --roles-claim '' --keys-url ''");
  const { roles_claim, required_claims } = settingsOf({ ...DEFAULTS, roles: 'https://a/b', required: 'x=a=b\r\n\n' });
  assert.deepEqual([roles_claim, required_claims], ['/https:~1~1a~1b', { '/x': 'a=b' }]);
  assert.throws(() => settingsOf({ ...DEFAULTS, required: 'x=1\n/x=2' }), /once for each claim/);
});
