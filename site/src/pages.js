import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));
export const CONTENTS = 'docs/README.md';

/** The pages whose place in the site does not follow from their place under docs/. */
const MOVED = {
  'README.md': 'index.md',
  [CONTENTS]: 'contents.md',
  'CHANGELOG.md': 'reference/changelog.md',
  'ARCHITECTURE.md': 'internals/architecture.md',
  'CONTRIBUTING.md': 'internals/contributing.md',
  'integrations/spring-boot/README.md': 'reference/spring.md',
};

const manual = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })
  .filter((name) => posix.extname(name))
  .sort();

/** The place of each page and image in the site, by its path in the repository. @type {ReadonlyMap<string, string>} */
export const PLACES = new Map([
  ...manual.map((name) => /** @type {const} */ ([`docs/${name}`, name])),
  ...Object.entries(MOVED),
]);

export const PAGES = [...PLACES.keys()].filter((source) => source.endsWith('.md'));

/** @param {string} source */
export const read = (source) => readFileSync(join(ROOT, source), 'utf8');

/** Returns the path in the repository that a page's relative link names. @param {string} source @param {string} path */
export const resolve = (source, path) => posix.join(posix.dirname(source), decodeURI(path)).replace(/\/$/, '');

/** Returns the page itself, or those in a folder of the manual. @param {string} path */
export const pagesAt = (path) =>
  PAGES.filter((source) => source === path || (path.startsWith('docs/') && posix.dirname(source) === path));
