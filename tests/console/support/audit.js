import assert from 'node:assert/strict';
import axe from 'axe-core';
import { NARROW, page, WIDE } from './browser.js';
import { SHORT } from './cluster.js';

const SCREENSHOTS = process.env.CONSOLE_SCREENSHOTS;

export async function violations() {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axe.source);
  return page.evaluate(async () => {
    const { violations } = await axe.run({ resultTypes: ['violations'], preload: false });
    return violations.map(({ id, nodes: [node] }) => `${id}: ${node?.html} ${node?.failureSummary}`);
  });
}

/** Checks the current screen: accessible in both themes, no wider than a phone, and free of stored markup. @param {string} name */
export async function audit(name) {
  /** @type {string[]} */
  const problems = [];
  for (const [width, viewport] of Object.entries({ narrow: NARROW, wide: WIDE })) {
    await page.setViewportSize(viewport);
    for (const colorScheme of /** @type {const} */ (['dark', 'light'])) {
      const checksRules = viewport === WIDE && !SHORT;
      if (!checksRules && !SCREENSHOTS) continue;
      await page.emulateMedia({ colorScheme });
      await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
      if (SCREENSHOTS) await page.screenshot({ path: `${SCREENSHOTS}/${name}-${colorScheme}-${width}.png` });
      if (checksRules) problems.push(...(await violations()));
    }
    if (await page.evaluate(() => document.documentElement.scrollWidth > innerWidth))
      problems.push(`the ${width} page scrolls sideways`);
  }
  if (await page.locator('.injected').count()) problems.push('stored text became markup');
  assert.deepEqual(problems, []);
}
