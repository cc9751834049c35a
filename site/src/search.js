// The browser receives the functions of MINI_SEARCH as text, so they can use nothing else from this file.

/** @type {NonNullable<import('vitepress').DefaultTheme.LocalSearchOptions['miniSearch']>} */
export const MINI_SEARCH = {
  options: {
    // disk_reserve_bytes is indexed as its words, _disk_reserve_bytes and _reserve_bytes. The underscore in front keeps
    // a search for the word disk from matching the name by prefix.
    tokenize: (text) =>
      (text.match(/[\p{L}\p{N}_]+/gu) ?? []).flatMap((name) => {
        const words = name.split('_');
        return [...words, ...words.slice(0, -1).map((_, start) => `_${words.slice(start).join('_')}`)];
      }),
  },
  searchOptions: {
    combineWith: 'AND',
    // Every word must match, so those of a question are dropped, unless the query has no others.
    tokenize: (query) => {
      const words = query.match(/[\p{L}\p{N}]+/gu) ?? [];
      const names = query.match(/[\p{L}\p{N}]+(_[\p{L}\p{N}]+)+/gu) ?? [];
      const significant = words.filter((word) => !/^(a|an|the|how|what|do|does|can|i|my|is|to|of|in)$/i.test(word));
      return [...(significant.length ? significant : words), ...names.map((name) => `_${name}`)];
    },
    // A short word, an error code or a setting that differs by one character is another one, and not a typo.
    fuzzy: (term) => (/^\p{L}{5,}$/u.test(term) ? 0.2 : false),
    boostDocument: (id, term, stored) => {
      if (/\/internals\/|\/(changelog|versions)\.|\/upgrade\.html#(?!upgrade|roll-back)/.test(id)) return 0.3;
      // These pages define the names. Their long tables contain almost every ordinary word too.
      if (/\/(configuration|errors|metrics)\./.test(id)) return term.startsWith('_') ? 8 : 0.8;
      const startsPage = Array.isArray(stored?.titles) && stored.titles.length === 0;
      return (startsPage ? 1.6 : 1) * (id.includes('/reference/') ? 0.8 : 1);
    },
  },
};

/**
 * Names the manual's section in a page's title, because a guide, its reference and its design note have similar titles.
 *
 * @param {string} html
 * @param {string | undefined} section
 */
export const withSection = (html, section) => (section ? html.replace(/<h1[^>]*>/, `$&${section} › `) : html);
