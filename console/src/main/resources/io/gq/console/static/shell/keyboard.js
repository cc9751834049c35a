import { words } from '../lib/format.js';
import { row } from '../ui/inline.js';
import { facts } from '../ui/layout.js';
import { openDialog } from '../ui/overlays.js';
import { html } from '../vendor/vendor.js';
import { SECTIONS, sectionHref } from './sections.js';

/** @param {string[]} names */
const keys = (...names) => row(names.map((name) => html`<kbd>${name}</kbd>`));

export function showShortcuts() {
  const sections = Object.fromEntries(SECTIONS.map(({ name, key }) => [`Go to ${words(name)}`, keys('g', key)]));
  openDialog(
    'Keyboard shortcuts',
    facts({ Search: keys('/'), 'Next row': keys('j'), 'Previous row': keys('k'), ...sections, 'This list': keys('?') }),
  );
}

/** @param {number} step */
function focusRow(step) {
  const rows = [...document.querySelectorAll('main tbody tr:has(a)')];
  rows[rows.findIndex((row) => row.contains(document.activeElement)) + step]?.querySelector('a')?.focus();
}

/** @type {Record<string, () => void>} */
const SHORTCUTS = {
  '/': () => document.querySelector('.search')?.querySelector('input')?.focus(),
  '?': showShortcuts,
  j: () => focusRow(1),
  k: () => focusRow(-1),
};

let afterG = false;

/** @param {KeyboardEvent} event */
export function onKeyDown(event) {
  const target = /** @type {HTMLElement} */ (event.target);
  if (event.ctrlKey || event.metaKey || event.altKey || document.querySelector('dialog[open]')) return;
  if (target.matches('input, select')) {
    if (event.key === 'ArrowDown' && target.closest('.search')) focusRow(1);
    return;
  }
  const section = afterG && SECTIONS.find(({ key }) => key === event.key);
  afterG = !section && event.key === 'g';
  if (section) return location.assign(sectionHref(section.name));
  const shortcut = SHORTCUTS[event.key];
  if (!shortcut) return;
  event.preventDefault();
  shortcut();
}
