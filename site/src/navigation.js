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

/** @param {string} text */
const firstLine = (text) => text.slice(0, text.indexOf('\n'));

/**
 * Follows the sections of the manual's index. The first one only recommends pages of the others. A page belongs to the
 * first section that links to it, and a subsection or a linked folder becomes a group.
 *
 * @returns {Item[]}
 */
export function sidebar() {
  const unlisted = new Set(PAGES.filter((source) => source !== CONTENTS && source !== 'README.md'));

  /** @param {string} text @returns {Item[]} */
  const linked = (text) =>
    [...text.matchAll(LINK)].flatMap(([, label = '', path = '']) => {
      const items = pagesAt(resolve(CONTENTS, path))
        .filter((source) => unlisted.delete(source))
        .map(item);
      return items.length > 1 ? [{ text: escaped(label), collapsed: true, items }] : items;
    });

  const sections = read(CONTENTS)
    .split(/^## /m)
    .slice(2)
    .map((section, index) => {
      const [start = '', ...subsections] = section.split(/^### /m);
      return {
        text: firstLine(section),
        collapsed: index > 0,
        items: [
          ...linked(start),
          ...subsections.map((subsection) => ({
            text: firstLine(subsection),
            collapsed: true,
            items: linked(subsection),
          })),
        ],
      };
    });
  if (unlisted.size) throw new Error(`${CONTENTS} does not list: ${[...unlisted].join(', ')}`);
  return [{ items: [{ text: 'Overview', link: '/' }, item(CONTENTS)] }, ...sections];
}

/** Returns the name of the section that has a page. @param {Item[]} sections @param {string} place */
export function sectionOf(sections, place) {
  /** @param {Item} entry @returns {boolean} */
  const has = (entry) => entry.link === `/${place}` || (entry.items ?? []).some(has);
  return sections.find(has)?.text;
}
