import assert from 'node:assert/strict';
import { audit } from './support/audit.js';
import {
  button,
  click,
  column,
  dialog,
  follow,
  NARROW,
  open,
  page,
  scenario,
  see,
  seeColumn,
  WIDE,
} from './support/browser.js';
import { eventually, origin } from './support/cluster.js';
import { produce } from './support/seed.js';

scenario('the overview lists three brokers, and its charts have tables', async () => {
  await open('');
  await seeColumn('Brokers', 'Broker', ['Broker 1', 'Broker 2', 'Broker 3']);
  await button('Show table').first().click();
  await eventually(async () => {
    await produce('partner.imports', { value: 'traffic' });
    assert.ok((await column('Throughput', 'Produced')).some((rate) => rate !== '0 B/s'));
  });
  await follow('fraud-detection');
  await seeColumn('Offsets', 'Committed', [40, 40, 40]);
});

scenario('the keyboard finds a topic, and a dialog returns the focus', async () => {
  await open('');
  await page.keyboard.type('gt');
  await page.getByLabel('Search topics').waitFor();
  await page.keyboard.type('/ORD');
  await seeColumn('Topics', 'Topic', ['orders']);
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('Enter');
  await button('Send message').press('Enter');
  await dialog.locator('input:focus').waitFor();
  await page.keyboard.press('Escape');
  await button('Send message').and(page.locator(':focus')).waitFor();
  await page.goBack();
  assert.equal(await page.getByLabel('Search topics').inputValue(), 'ORD');
  await page.keyboard.press('?');
  await see('Go to Partitions', dialog);
});

scenario('the chosen theme survives a reload', async () => {
  await open('topics');
  await click('Dark theme');
  await page.reload();
  await page.locator('html[data-theme=dark]').waitFor();
  await click('Light theme');
});

scenario('a narrow screen has a menu', async () => {
  await open('topics');
  await page.setViewportSize(NARROW);
  await click('Menu');
  await page.getByRole('link', { name: 'Groups' }).click();
  await see('fraud-detection');
  assert.equal(await page.getByRole('navigation', { name: 'Sections' }).isVisible(), false);
  await page.setViewportSize(WIDE);
});

scenario('an open cluster warns if other machines can reach it', async () => {
  await page.goto(`${origin()}/console/#/topics`);
  await see('Open mode');
  assert.equal(await page.getByText('has full access').count(), 0);

  // The brokers of these tests stay on loopback, so the response is altered instead.
  await page.route('**/api/v1/session', async (route) =>
    route.fulfill({ json: { ...(await (await route.fetch()).json()), exposed_listeners: ['kafka'] } }),
  );
  await page.reload();
  await see('Other machines can reach these listeners: kafka.');
  await audit('open-mode');
  await page.unrouteAll({ behavior: 'wait' });
  await page.reload();
});
