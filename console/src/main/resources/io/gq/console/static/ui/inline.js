import { count, dateTime, NONE, relative } from '../lib/format.js';
import { href } from '../lib/router.js';
import { html } from '../vendor/vendor.js';

/** @param {View} text @param {Tone} tone */
export const badge = (text, tone = 'neutral') => html`<span class="badge ${tone}">${text}</span>`;

/** @param {View} text */
export const muted = (text) => html`<span class="muted">${text}</span>`;

/** @param {string | null | undefined} text */
export const code = (text) => (text ? html`<code>${text}</code>` : muted(NONE));

/** @param {View[]} items */
export const row = (...items) => html`<div class="row">${items}</div>`;

/** @param {View} text @param {Parameters<typeof href>} target */
export const link = (text, ...target) => html`<a href=${href(...target)}>${text}</a>`;

/** A count that stands out unless it is zero. @param {number | null | undefined} value @param {Tone} tone */
export const highlight = (value, tone) =>
  value ? html`<span class="toned ${tone}">${count(value)}</span>` : muted(count(value));

/** @param {number | null | undefined} ms */
export const ago = (ms) => (ms ? html`<span title=${dateTime(ms)}>${relative(ms)}</span>` : muted(NONE));

/** @param {number} fraction @param {View} text @param {Tone} tone */
export const meter = (fraction, text, tone = 'info') =>
  row(html`<span class="meter ${tone}"><span style=${{ width: `${(fraction || 0) * 100}%` }} /></span>`, text);
