import { join } from 'node:path';
import { slug } from 'github-slugger';
import { defineConfig } from 'vitepress';
import { tabsMarkdownPlugin } from 'vitepress-plugin-tabs';
import { retargetLinks } from '../src/links.js';
import { sectionOf, sidebar } from '../src/navigation.js';
import { ROOT } from '../src/pages.js';
import { MINI_SEARCH, withSection } from '../src/search.js';
import { stage } from '../src/stage.js';
import { labelCells } from '../src/tables.js';

const base = process.env.GQ_SITE_BASE || '/';
const repository = process.env.GQ_SITE_REPOSITORY ?? '';
const navigation = sidebar();

stage(join(ROOT, 'site/target/pages'));

export default defineConfig({
  title: 'gq',
  description: 'A message broker with a partitioned log, work queues, background jobs and delayed delivery.',
  lang: 'en',
  base,
  srcDir: 'target/pages',
  outDir: 'target/html',
  cacheDir: 'target/cache',
  metaChunk: true,
  ignoreDeadLinks: 'localhostLinks',
  head: [['link', { rel: 'icon', href: `${base}logo.svg` }]],
  // The pages are plain Markdown, so braces and colons are text, and anchors are those of the repository's viewer.
  markdown: {
    attrs: { disable: true },
    anchor: { slugify: (heading) => slug(heading) },
    config(markdown) {
      markdown.disable('emoji').use(retargetLinks, repository).use(labelCells);
      // @ts-expect-error: the plugin bundles the types of another version of markdown-it.
      markdown.use(tabsMarkdownPlugin);
      for (const rule of ['text', 'code_inline']) {
        const render = markdown.renderer.rules[rule];
        if (render) markdown.renderer.rules[rule] = (...args) => render(...args).replaceAll('{{', '&#123;&#123;');
      }
    },
  },
  themeConfig: {
    logo: { src: '/logo.svg', alt: '' },
    nav: [
      { text: 'Quickstart', link: '/start/quickstart' },
      { text: 'Manual', link: '/contents' },
      { text: 'Commands', link: '/reference/cli' },
    ],
    sidebar: navigation,
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        miniSearch: MINI_SEARCH,
        _render: (source, env, markdown) =>
          withSection(markdown.render(source, env), sectionOf(navigation, env.relativePath)),
      },
    },
  },
});
