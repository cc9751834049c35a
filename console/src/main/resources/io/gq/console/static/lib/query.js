/** @typedef {Record<string, string | number | boolean | null | undefined>} Query */

/** Leaves out empty parameters. @param {Query} query */
export function queryString(query) {
  const pairs = Object.entries(query).filter(([, value]) => value || value === 0);
  return pairs.length ? `?${new URLSearchParams(pairs.map(([name, value]) => [name, String(value)]))}` : '';
}
