import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import express from 'express';
import { chromium } from 'playwright-core';
import { PAGES, PLACES } from './src/pages.js';

const DESKTOP = { width: 1440, height: 900 };
const PHONE = { width: 390, height: 844 };

const server = express()
  .use('/manual', express.static(fileURLToPath(new URL('target/html', import.meta.url))))
  .listen(0, '127.0.0.1');
await once(server, 'listening');
const site = `http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}/manual/`;
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM,
  args: ['--disable-gpu', '--disable-quic'],
});
after(async () => {
  await browser.close();
  server.close();
});

/**
 * A test that also fails on a script error, a missing file or a request to another host.
 *
 * @param {string} name
 * @param {typeof PHONE} viewport
 * @param {(page: import('playwright-core').Page) => Promise<void>} body
 */
const scenario = (name, viewport, body) =>
  test(name, async () => {
    const page = await browser.newPage({ viewport, reducedMotion: 'reduce' });
    page.setDefaultTimeout(120_000);
    /** @type {string[]} */
    const problems = [];
    page.on('pageerror', (error) => problems.push(error.message));
    page.on(
      'request',
      (request) => /^data:/.test(request.url()) || request.url().startsWith(site) || problems.push(request.url()),
    );
    page.on('response', (response) => response.status() >= 400 && problems.push(response.url()));
    await body(page);
    assert.deepEqual(problems, []);
    await page.close();
  });

/** @param {import('playwright-core').Page} page @param {string} path */
async function open(page, path) {
  await page.goto(site + path);
  await page.waitForFunction(() => '__vue_app__' in (document.getElementById('app') ?? {}));
}

/** @param {import('playwright-core').Page} page @param {string} name */
async function picture(page, name) {
  const folder = process.env.SITE_SCREENSHOTS;
  if (folder) await page.screenshot({ path: `${folder}/${name}.png`, animations: 'disabled' });
}

scenario('every page fits a phone, and its links lead to an existing page and heading', PHONE, async (page) => {
  const targets = new Set([site]);
  /** @type {[string, string][]} */
  const links = [];
  const tooWide = [];
  for (const source of PAGES) {
    const path = String(PLACES.get(source)).replace(/\.md$/, '.html');
    await open(page, path);
    const found = await page.evaluate(() => ({
      ids: [...document.querySelectorAll('[id]')].map(({ id }) => id),
      hrefs: [...document.links].filter((link) => link.origin === location.origin).map(({ href }) => decodeURI(href)),
      fits: document.documentElement.scrollWidth <= innerWidth,
    }));
    for (const hash of ['', ...found.ids.map((id) => `#${id}`)]) targets.add(site + path + hash);
    for (const href of found.hrefs) links.push([source, href.replace(`${site}#`, `${site}index.html#`)]);
    if (!found.fits) tooWide.push(source);
  }
  assert.ok(links.length > 1_000);
  assert.deepEqual(
    links.filter(([, href]) => !targets.has(href)),
    [],
  );
  assert.deepEqual(tooWide, []);
});

scenario('the search finds a guide before the design notes, and a setting by its name', DESKTOP, async (page) => {
  await open(page, '');
  await picture(page, 'home');
  await page.getByRole('button', { name: 'Search' }).click();
  const results = page.locator('#localsearch-list a');

  await page.getByRole('searchbox').fill('dead letters');
  assert.match(String(await results.first().getAttribute('href')), /^\/manual\/develop\/queues\.html#dead-letters/);
  await picture(page, 'search');

  for (const [query, first] of Object.entries({
    queues: 'Develop › Queues',
    'queue reference': 'Reference › Queue reference',
    max_message_size: 'Reference › Configuration reference',
    'GQ-2802': 'Reference › Errors',
    'how do I retry a job': 'Retry a failed job',
  })) {
    await page.getByRole('searchbox').fill(query);
    await results.first().locator('.titles').filter({ hasText: first }).waitFor();
  }

  await page.getByRole('searchbox').fill('disk_reserve_bytes');
  await results.and(page.locator('[href*="reference/configuration.html"]')).first().click();
  await page.getByRole('cell', { name: 'storage.disk_reserve_bytes', exact: true }).waitFor();
  await picture(page, 'configuration');
});

scenario('a language stays selected in all tabs and on the next page', DESKTOP, async (page) => {
  await open(page, 'develop/jobs.html');
  const selected = page.getByRole('tab', { selected: true });
  assert.deepEqual([...new Set(await selected.allInnerTexts())], ['Python']);

  await page.getByRole('tab', { name: 'Node' }).first().click();
  await page.getByRole('tabpanel').getByText('new TestQueue()').waitFor();
  await picture(page, 'tabs');

  await open(page, 'develop/job-batches.html');
  await selected.filter({ hasText: 'Node' }).waitFor();
});

scenario('a phone reaches a page through the menu', PHONE, async (page) => {
  await open(page, '');
  await page.getByRole('button', { name: 'Menu' }).click();
  await page.locator('.VPSidebar').getByRole('heading', { name: 'Develop' }).click();
  await picture(page, 'phone-menu');
  await page.locator('.VPSidebar').getByRole('link', { name: 'Jobs', exact: true }).click();
  await page.getByRole('heading', { level: 1, name: 'Jobs' }).waitFor();
  await picture(page, 'phone-tabs');
  await open(page, 'reference/jobs.html');
  await page.getByRole('table').first().scrollIntoViewIfNeeded();
  await picture(page, 'phone-table');
});

scenario('a phone shows every column of a wide table, with its heading', PHONE, async (page) => {
  await open(page, 'reference/configuration.html');
  const description = page.locator('td[data-label="Description"]').first();
  await description.scrollIntoViewIfNeeded();
  assert.ok(
    await page
      .locator('.vp-doc table')
      .first()
      .evaluate((table) => table.scrollWidth <= table.clientWidth),
  );
  await picture(page, 'phone-wide-table');
});
