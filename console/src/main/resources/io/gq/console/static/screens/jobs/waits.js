import { dateTime, relative } from '../../lib/format.js';
import { ago, code } from '../../ui/inline.js';
import { notice, paragraph } from '../../ui/states.js';
import { batchLink, jobLink } from './links.js';

/** Whether "Run now" can end the wait of a job. @param {Api['Job']} job */
export const waitsForTime = ({ state, after_batch, waiting_for }) =>
  state === 'scheduled' && !after_batch && (!waiting_for || waiting_for.kind === 'sleep');

/** The job that runs in the place of a superseded one. @param {string} queue @param {Api['Job']} job */
export const successorLink = (queue, { key, superseded_by }) =>
  superseded_by && jobLink(queue, { id: superseded_by, key });

/** One line about the step that a job waits for. @param {string} queue @param {Api['Step']} step */
export function waitSummary(queue, { kind, name, until_ms, batch }) {
  if (kind === 'children') return ['Waits for children ', code(name), ' in batch ', batchLink(queue, batch)];
  return kind === 'signal'
    ? ['Waits for signal ', code(name), ', times out ', ago(until_ms)]
    : ['Sleeps in ', code(name), ', resumes ', ago(until_ms)];
}

/** @param {number} ms */
const deadline = (ms) => `${relative(ms)}, at ${dateTime(ms)}`;

/** @param {string} queue @param {Api['Step']} step */
function stepNotice(queue, { kind, name, until_ms = 0, batch }) {
  if (kind === 'children') {
    const detail = ['The job resumes once every job of batch ', batchLink(queue, batch), ' has ended.'];
    return notice('info', `Waiting for the children “${name}”`, paragraph(detail));
  }
  return kind === 'signal'
    ? notice(
        'info',
        `Waiting for the signal “${name}”`,
        paragraph(`If it does not arrive, the job resumes without it ${deadline(until_ms)}.`),
      )
    : notice('info', `Sleeping in “${name}”`, paragraph(`The job resumes ${deadline(until_ms)}.`));
}

/** Explains why a workflow or a debounced job is not running. @param {string} queue @param {Api['Job']} job */
export function waitNotice(queue, job) {
  const { state, waiting_for, superseded_by, debounce_ms, started_ms, retry_at_ms } = job;
  if (waiting_for) return stepNotice(queue, waiting_for);
  if (superseded_by)
    return notice('info', 'Superseded', paragraph(['The newer job ', successorLink(queue, job), ' took its place.']));
  if (state !== 'scheduled' || debounce_ms == null || started_ms || !retry_at_ms) return null;
  const detail = `The job is due ${deadline(retry_at_ms)}, unless a newer one with the same key and type supersedes it.`;
  return notice('info', 'Debouncing', paragraph(detail));
}
