import { CONTENTS, PAGES, PLACES, pagesAt, read, resolve } from './pages.js';

/** @typedef {import('vitepress').DefaultTheme.SidebarItem} Item */

const LINK = /\[([^\]]+)\]\(([^)#]+)[^)]*\)/g;

/** @param {string} text */
const escaped = (text) => text.replaceAll('`', '').replaceAll('&', '&amp;').replaceAll('<', '&lt;');

/** @param {string} source @returns {Item} */
function item(source) {
  const title = /^# (.+)/m.exec(read(source))?.[1];
  if (!title) throw new Error(`${source} has no title`);
  return { text: escaped(title), link: `/${PLACES.get(source)}` };
}

/**
 * Follows the sections of the manual's index. The first one only recommends pages of the others. A page belongs to the
 * first section that links to it, and a linked folder becomes a subsection.
 *
 * @returns {Item[]}
 */
export function sidebar() {
  const unlisted = new Set(PAGES.filter((source) => source !== CONTENTS && source !== 'README.md'));
  const sections = read(CONTENTS)
    .split(/^## /m)
    .slice(2)
    .map((section, index) => ({
      text: section.slice(0, section.indexOf('\n')),
      collapsed: index > 0,
      items: [...section.matchAll(LINK)].flatMap(([, label = '', path = '']) => {
        const items = pagesAt(resolve(CONTENTS, path))
          .filter((source) => unlisted.delete(source))
          .map(item);
        return items.length > 1
          ? [{ text: escaped(label.replace(/^./, (first) => first.toUpperCase())), collapsed: true, items }]
          : items;
      }),
    }));
  if (unlisted.size) throw new Error(`${CONTENTS} does not list: ${[...unlisted].join(', ')}`);
  return [{ items: [{ text: 'Overview', link: '/' }, item(CONTENTS)] }, ...sections];
}
