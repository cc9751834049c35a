import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chromium } from 'playwright-core';
import { DIR, eventually, origin, SHORT, TIMEOUT_MS } from './cluster.js';

const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM,
  args: ['--disable-gpu', '--disable-quic'],
});
export const closeBrowser = () => browser.close();

/** Differs from UTC, and has no daylight saving that could make a local time ambiguous. */
export const TIME_ZONE = 'Asia/Tokyo';
export const WIDE = { width: 1440, height: 900 };
export const NARROW = { width: 390, height: 844 };
export const context = await browser.newContext({
  viewport: WIDE,
  timezoneId: TIME_ZONE,
  ignoreHTTPSErrors: true, // the login tests create their own certificate authority
  permissions: ['clipboard-read', 'clipboard-write'],
});
context.setDefaultTimeout(TIMEOUT_MS);
export const page = await context.newPage();
export const dialog = page.getByRole('dialog');

/** @type {string[]} */
const errors = [];
page.on('pageerror', (error) => errors.push(error.stack ?? error.message));
page.on('console', (message) => message.text().includes('Content Security Policy') && errors.push(message.text()));

/** @typedef {(name: string, body: (t: import('node:test').TestContext) => Promise<void>) => unknown} Scenario */

let failed = false;

/** A scenario that the short form includes. @type {Scenario} */
export const essential = (name, body) =>
  test(name, async (t) => {
    // With a broken console, each scenario waits for a minute.
    if (SHORT && failed) return t.skip('omitted after a failure');
    try {
      await body(t);
      assert.deepEqual(errors, []);
    } catch (error) {
      failed = true;
      for (const text of [...errors.splice(0), ...(await page.getByRole('alert').allInnerTexts())]) t.diagnostic(text);
      await page.screenshot({ path: `${DIR}/logs/${name.replace(/\W+/g, '-')}.png` });
      await page.setViewportSize(WIDE);
      throw error;
    }
  });

/** A test that also fails on a script error or a violation of the content policy. @type {Scenario} */
export const scenario = SHORT ? (name) => test(name, { skip: 'omitted by --short' }) : essential;

/** Closes the current screen, which ends its requests. */
export async function leave(base = origin()) {
  await page.goto(`${base}/console/#/nowhere`);
  await see('Page not found');
}

/** Opens a view after `leave`, and waits for its data. @param {string} view */
export async function enter(view, base = origin()) {
  await page.goto(`${base}/console/#/${view}`);
  await page.getByText('Page not found').waitFor({ state: 'detached' });
  await page.locator('.skeleton').first().waitFor({ state: 'detached' });
}

/** Opens a view afresh and waits for its data. @param {string} view */
export async function open(view, base = origin()) {
  await leave(base);
  await enter(view, base);
}

/** @typedef {import('playwright-core').Locator | import('playwright-core').Page} Scope */

/** @param {string | RegExp} text @param {Scope} scope */
export const see = (text, scope = page) => scope.getByText(text).filter({ visible: true }).first().waitFor();

/** @param {string} name @param {Scope} scope */
export const button = (name, scope = page) => scope.getByRole('button', { name, exact: true });

/** @param {string} name @param {Scope} [scope] */
export const click = (name, scope) => button(name, scope).click();

/** @param {string | RegExp} name */
export const follow = (name) => page.getByRole('main').getByRole('link', { name, exact: true }).first().click();

/** @param {string | RegExp} text */
export const row = (text) => page.getByRole('row').filter({ hasText: text });

/** Fills controls by their labels. @param {Record<string, string>} values @param {Scope} scope */
export async function fill(values, scope = dialog) {
  for (const [label, value] of Object.entries(values)) {
    const control = scope.getByLabel(label, { exact: true });
    if (await control.evaluate((element) => element.tagName === 'SELECT')) await control.selectOption(value);
    else await control.fill(value);
  }
}

/** Fills and submits the open dialog, and waits until it closes. @param {string} name @param {Record<string, string>} values */
export async function submit(name, values = {}) {
  await fill(values);
  await click(name, dialog);
  await dialog.waitFor({ state: 'hidden' });
}

export const shownCommand = () => dialog.locator('.command code').innerText();

/** @param {string} table @param {string} title */
export const column = (table, title) =>
  page.locator(`table[aria-label="${table}"]`).evaluate((element, title) => {
    const index = [...element.querySelectorAll('th')].findIndex((cell) => cell.textContent === title);
    return [...element.querySelectorAll(`td:nth-child(${index + 1})`)].map((cell) => cell.textContent);
  }, title);

/** @param {string} table @param {string} title @param {unknown[]} expected */
export const seeColumn = (table, title, expected) =>
  eventually(async () => assert.deepEqual(await column(table, title), expected.map(String)));

/** Waits until the list of jobs has these ids. @param {string[]} expected */
export const seeJobs = (expected) =>
  eventually(async () => assert.deepEqual(await page.locator('[data-label=Job] > a').allInnerTexts(), expected));
