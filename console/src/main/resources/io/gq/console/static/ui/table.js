import { count, NONE } from '../lib/format.js';
import { route, withQuery } from '../lib/router.js';
import { html } from '../vendor/vendor.js';
import { linkButton } from './buttons.js';
import { row } from './inline.js';
import { empty, incomplete, loaded } from './states.js';

/** @template T @typedef {[title: string, cell: (item: T) => View, kind?: 'name' | 'fill' | 'wrap' | 'number' | 'actions']} Column */

/**
 * `id` keeps the focus on the same item when a reload moves its row.
 * @template T @typedef {{ label: string, columns: Column<T>[], id?: (item: T) => string | number, empty?: View }} Layout
 */

/** @param {{ currentTarget: HTMLElement }} event */
function revealClipped({ currentTarget: cell }) {
  cell.title = cell.scrollWidth > cell.clientWidth ? cell.textContent : '';
}

/** @template T @param {Layout<T> & { rows: T[] }} table */
export function table({ label, rows, columns, id, empty }) {
  if (!rows.length) return empty;
  const head = columns.map(
    ([title, , kind]) =>
      html`<th scope="col" class=${kind}><span class=${kind === 'actions' ? 'sr-only' : ''}>${title}</span></th>`,
  );
  const body = rows.map((item) => {
    const cells = columns.map(
      ([title, cell, kind]) =>
        html`<td class=${kind} data-label=${title} onMouseEnter=${revealClipped}>${cell(item) ?? NONE}</td>`,
    );
    return html`<tr key=${id?.(item)}>${cells}</tr>`;
  });
  return html`<div class="table" tabindex="0" role="group" aria-label=${label}>
    <table aria-label=${label}><thead><tr>${head}</tr></thead><tbody>${body}</tbody></table>
  </div>`;
}

/**
 * A table of one page from the API.
 * @template T
 * @param {import('../lib/resource.js').Resource<{ items: T[], next?: string, total?: number, unavailable_partitions?: number[] }>} resource
 * @param {Layout<T> & { filtered?: unknown, note?: string, cursor?: string }} layout `cursor` is the parameter of the URL that holds the page
 */
export const pagedTable = (resource, { filtered, note, cursor = 'after', ...layout }) =>
  loaded(resource, ({ items, next, total, unavailable_partitions: missing }) => {
    const after = route.value.query[cursor];
    let placeholder = missing?.length ? null : layout.empty;
    if (filtered) placeholder = empty('search', 'No matches', 'Change or clear the filters to see more.');
    if (after) placeholder = empty('search', 'End of the list', 'There are no further results.');
    if (next) placeholder = empty('search', 'No matches so far', 'Continue the search on the next page.');
    const footer = html`<footer class="row spread">
      <small>Showing ${count(items.length)}${total != null && ` of ${count(total)}`}${note && ` · ${note}`}</small>
      ${row(after && linkButton('First page', withQuery({ [cursor]: null })), next && linkButton('Next page', withQuery({ [cursor]: next })))}
    </footer>`;
    return [
      incomplete('partitions', missing),
      table({ ...layout, rows: items, empty: placeholder }),
      (items.length > 0 || next || after) && footer,
    ];
  });
