import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { PLACES, pagesAt, ROOT, resolve } from './pages.js';

const SOURCES = new Map([...PLACES].map(([source, place]) => [place, source]));

/**
 * Returns what a page's link becomes in the site. A file that is not part of the site has an address only if the repository has one.
 *
 * @param {string} place of the page in the site
 * @param {string} href as the page has it
 * @param {string} repository the URL of the repository's files, or empty
 * @returns {{ href: string } | { file: string }}
 */
export function retarget(place, href, repository) {
  const source = SOURCES.get(place);
  if (!source || /^(#|[a-z]+:)/.test(href)) return { href };
  const [path = '', anchor] = href.split('#');
  const file = resolve(source, path);
  const hash = anchor ? `#${anchor}` : '';
  const target = PLACES.get(pagesAt(file)[0] ?? file);
  if (target) return { href: `./${posix.relative(posix.dirname(place), target)}${hash}` };
  if (!existsSync(join(ROOT, file))) throw new Error(`${source} links to ${href}, which does not exist`);
  return repository ? { href: `${repository}/${file}${hash}` } : { file };
}

/** @param {import('vitepress').MarkdownRenderer} markdown @param {string} repository as for {@link retarget} */
export function retargetLinks(markdown, repository) {
  markdown.core.ruler.push('retarget', ({ tokens, env }) => {
    const inline = tokens.flatMap((block) => block.children ?? []);
    for (const [index, token] of inline.entries()) {
      const attribute = { link_open: 'href', image: 'src' }[token.type];
      if (!attribute) continue;
      const target = retarget(env.relativePath, token.attrGet(attribute) ?? '', repository);
      if ('href' in target) {
        token.attrSet(attribute, target.href);
        continue;
      }
      const close = inline.find((later, at) => at > index && later.type === 'link_close');
      const path = inline[index + 1]?.content === target.file ? '' : `${target.file} `;
      Object.assign(token, { type: 'text', content: '' });
      Object.assign(close ?? {}, { type: 'text', content: ` (${path}in the source)` });
    }
  });
}
