import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { audit, violations } from './support/audit.js';
import { click, dialog, essential, fill, open, page, row, scenario, see } from './support/browser.js';
import { api, origin } from './support/cluster.js';
import { checkScreen, failedRequests, SCREENS, SECURED_SCREENS } from './support/screens.js';
import { MARKUP } from './support/seed.js';

const markup = encodeURIComponent(MARKUP);

test('every route of the console has a screen in these tests', () => {
  const source = readFileSync(new URL(import.meta.resolve('#console/shell/routes.js')), 'utf8');
  const routes = [...source.matchAll(/^ {2}'?([\w*/-]*)'?: /gm)].map(([, pattern = '']) => pattern);
  const views = [...SCREENS, ...SECURED_SCREENS].map(([, view]) => view.replace(/\?.*/, ''));
  const unlisted = routes.filter((route) => !views.some((view) => view.match(`^${route.replaceAll('*', '[^/]+')}$`)));
  // These two have scenarios of their own below.
  assert.deepEqual(unlisted, ['routes/*', 'queues/*/dead-letters/*']);
});

essential('the console loads without a failed request', async () => {
  const load = () => page.goto(`${origin()}/console/`).then(() => see('Produced'));
  assert.deepEqual(await failedRequests(load), []);
});

for (const screen of SCREENS) essential(`screen: ${screen[0]}`, () => checkScreen(screen));

essential('screen: error', async () => {
  const failures = await failedRequests(() => open('topics/missing'));
  assert.ok(failures.includes('404 /api/v1/topics/missing'), String(failures));
  await see('does not exist');
  await audit('error');
});

essential('screen: new-route', async () => {
  for (const topic of ['likes', 'like-copies']) await api('put', '/topics/{topic}', { topic }, { partitions: 1 });
  await api('post', '/routes', {}, { name: 'copy-likes', source: 'likes', default_target: 'like-copies' });
  await checkScreen(['new-route', 'routes/copy-likes', 'Source partitions']);
  for (const topic of ['likes', 'like-copies', 'copy-likes-dead']) await api('delete', '/topics/{topic}', { topic });
});

essential('screen: dead-letter', async () => {
  await open('queues/webhooks?tab=dead');
  const link = await row(MARKUP).getByRole('link').getAttribute('href');
  await checkScreen(['dead-letter', String(link).replace('#/', ''), 'Failed attempts']);
  await see(MARKUP);
});

essential('screen: enqueue', async () => {
  await open('jobs/imports');
  await click('Enqueue job');
  await fill({ 'Further options': 'on' });
  await audit('enqueue');
  await click('Cancel', dialog);
});

scenario('the accessibility check detects low contrast', async () => {
  await open('topics');
  await page.locator('h1').evaluate((heading) => heading.style.setProperty('color', 'var(--line)'));
  assert.match((await violations()).join(), /color-contrast/);
});

essential('markup stays text in headings, values and headers', async () => {
  const views = { 'topics/partner.imports/records/0/1': 4, [`groups/${markup}`]: 1, [`jobs/emails/${markup}`]: 4 };
  for (const [view, occurrences] of Object.entries(views)) {
    await open(view);
    assert.equal(await page.getByText(MARKUP, { exact: true }).count(), occurrences, view);
    assert.equal(await page.locator('.injected, [role=alert]').count(), 0, view);
  }
});
