import { count, dateTime, duration, NONE, plural, words } from '../../lib/format.js';
import { button } from '../../ui/buttons.js';
import { badge, muted } from '../../ui/inline.js';
import { panel } from '../../ui/layout.js';
import { openDialog } from '../../ui/overlays.js';
import { table } from '../../ui/table.js';
import { snippet, textBytes, valuePanel } from '../../ui/value.js';
import { component, html, useState } from '../../vendor/vendor.js';
import { batchLink } from './links.js';
import { isUnfinished } from './states.js';

const SHOWN_BY_DEFAULT = 50;
const VALUE_CHARS = 120;

/** @type {Record<Api['Step']['state'], Tone>} */
const TONES = { starting: 'info', waiting: 'warn', completed: 'good', timed_out: 'neutral' };

/** @typedef {Api['Step'] & { number: number, endMs: number, label: string, tone: Tone }} Row */

/** A step that has not ended lasts until now, or until its job ended. @param {Api['Job']} job @returns {Row[]} */
function rowsOf({ state, ended_ms = 0, steps = [] }) {
  const live = isUnfinished(state);
  return steps.map((step, index) => {
    const interrupted = !live && (step.state === 'starting' || step.state === 'waiting');
    return {
      ...step,
      number: index + 1,
      endMs: Math.max(step.started_ms, step.ended_ms ?? (live ? Date.now() : ended_ms)),
      label: interrupted ? 'Interrupted' : words(step.state),
      tone: interrupted ? 'neutral' : TONES[step.state],
    };
  });
}

/** Shows each step's duration above its bar on the time axis of all rows. @param {Row[]} rows @returns {(row: Row) => View} */
function periods(rows) {
  const fromMs = Math.min(...rows.map((row) => row.started_ms));
  const totalMs = Math.max(1, ...rows.map((row) => row.endMs - fromMs));
  /** @param {number} ms */
  const percent = (ms) => `${(100 * ms) / totalMs}%`;
  return ({ started_ms, endMs, tone }) =>
    html`${duration(endMs - started_ms)}<span class="period ${tone}"><span style=${{ left: percent(started_ms - fromMs), width: percent(endMs - started_ms) }} /></span>`;
}

/** @param {string} queue @param {Row} row */
function outcome(queue, { value, batch, batch_result }) {
  if (value) return snippet(textBytes(value.slice(0, VALUE_CHARS + 1)), VALUE_CHARS);
  if (!batch_result) return batchLink(queue, batch) ?? muted(NONE);
  const { completed, dead, cancelled } = batch_result;
  if (completed + dead + cancelled === 0) return muted('No children');
  return batchLink(queue, batch, `${count(completed)} completed, ${count(dead)} dead, ${count(cancelled)} cancelled`);
}

/** @param {Row} row */
const valueButton = ({ kind, name, value }) =>
  value && button('Show value', () => openDialog(`${words(kind)} ${name}`, valuePanel('Value', textBytes(value))));

/** @param {string} queue @param {Row[]} rows @returns {import('../../ui/table.js').Column<Row>[]} */
const columns = (queue, rows) => [
  ['Step', ({ number, name, kind }) => [muted(`${number}. `), name, html`<small>${words(kind)}</small>`], 'name'],
  ['State', ({ label, tone }) => badge(label, tone)],
  ['Started', ({ started_ms }) => dateTime(started_ms)],
  ['Duration', periods(rows)],
  ['Value', (row) => outcome(queue, row), 'fill'],
  ['Actions', (row) => valueButton(row) || '', 'actions'],
];

export const Steps = component(
  /** @param {{ queue: string, job: Api['Job'] }} props */
  ({ queue, job }) => {
    const [all, setAll] = useState(false);
    const steps = rowsOf(job);
    const rows = all ? steps : steps.slice(-SHOWN_BY_DEFAULT);
    return panel(
      'Steps',
      table({ label: 'Steps', rows, columns: columns(queue, rows), id: ({ number }) => number }),
      rows.length < steps.length && [
        muted(`The last ${count(rows.length)}`),
        button(`Show all ${plural(steps.length, 'step')}`, () => setAll(true)),
      ],
    );
  },
);
