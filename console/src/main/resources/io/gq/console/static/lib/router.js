import { signal } from '../vendor/vendor.js';
import { queryString } from './query.js';

/** @import { Query } from './query.js' */

/** @param {string} segment */
function decode(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

function parse() {
  const [path = '', query] = location.hash.slice(1).split(/\?(.*)/s);
  return { path: path.split('/').filter(Boolean).map(decode), query: Object.fromEntries(new URLSearchParams(query)) };
}

/** The current view. Filters and cursors are part of it, so that every view has a link. */
export const route = signal(parse());
addEventListener('hashchange', () => {
  route.value = parse();
});

/** @param {(string | number)[]} path @param {Query} query */
export const href = (path, query = {}) => `#/${path.map(encodeURIComponent).join('/')}${queryString(query)}`;

/** The current view with other parameters, from its first page. @param {Query} changes */
export const withQuery = (changes) => href(route.value.path, { ...route.value.query, after: null, ...changes });

/** Changes parameters without adding a history entry. @param {Query} changes */
export function setQuery(changes) {
  history.replaceState(null, '', withQuery(changes));
  route.value = parse();
}

/** @param {(string | number)[]} path @param {Query} [query] */
export const navigate = (path, query) => location.assign(href(path, query));
