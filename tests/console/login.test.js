import assert from 'node:assert/strict';
import { audit } from './support/audit.js';
import { button, click, context, fill, page, scenario, see, seeColumn, submit } from './support/browser.js';
import { PASSWORD, startEnforcedBroker } from './support/enforced.js';

/** @param {Record<string, string>} values */
async function logIn(values) {
  await fill(values, page);
  await click('Log in');
}

scenario('an enforced cluster asks for a login, shows a user only its own topics, and ends its session', async (t) => {
  const { base, kill, asAdmin } = await startEnforcedBroker(40);
  t.after(kill);
  await page.goto(`${base}/console/#/topics`);
  await logIn({ User: 'admin', Password: 'wrong password' });
  await see('Authentication failed');
  await audit('login');

  await logIn({ Password: PASSWORD });
  await see('Logged in as admin');
  const cookies = (await context.cookies(base)).map(({ name, secure, httpOnly, sameSite }) => [
    name.replace(/-[0-9a-f]{8}-/, '-CLUSTER-'),
    secure,
    httpOnly,
    sameSite,
  ]);
  assert.deepEqual(cookies, [['__Host-gq-CLUSTER-1', true, true, 'Strict']]);
  await click('Create topic');
  await submit('Create topic', { Name: 'payroll' });
  await click('Log out');
  await button('Use a token').waitFor();
  assert.deepEqual(await context.cookies(base), []);

  await asAdmin('gq-admin create-topic acme.orders');
  await asAdmin('gq-admin create-user alice');
  await asAdmin('gq-admin grant alice --operation read --topic acme. --prefix');
  const token = await asAdmin('gq-admin create-token alice');
  await click('Use a token');
  await logIn({ Token: token });
  await see('Logged in as alice');
  await page.goto(`${base}/console/#/topics`);
  await seeColumn('Topics', 'Topic', ['acme.orders']);
  await page.goto(`${base}/console/#/`);
  await see('you need the permission to describe it');
  await audit('overview-restricted');

  await asAdmin('gq-admin disable-user alice');
  await button('Use a token').waitFor();
});
