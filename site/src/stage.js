import { copyFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { PAGES, PLACES, ROOT, read } from './pages.js';
import { withTabs } from './tabs.js';

const LOGO = 'console/src/main/resources/io/gq/console/static/logo.svg';

/** Gathers the pages and images in one folder, which is what VitePress builds from. @param {string} folder */
export function stage(folder) {
  rmSync(folder, { recursive: true, force: true });
  for (const [source, place] of new Map([...PLACES, [LOGO, 'public/logo.svg']])) {
    const copy = join(folder, place);
    mkdirSync(dirname(copy), { recursive: true });
    try {
      if (PAGES.includes(source)) writeFileSync(copy, withTabs(read(source)));
      else copyFileSync(join(ROOT, source), copy);
    } catch (cause) {
      throw new Error(`${source}: ${cause instanceof Error ? cause.message : cause}`, { cause });
    }
  }
}
