import { duration, words } from '../../lib/format.js';
import { badge } from '../../ui/inline.js';

/** @type {{ state: Api['JobState'], tone: Tone, total: (depth: Api['Depth']) => number }[]} */
export const JOB_STATES = [
  { state: 'scheduled', tone: 'warn', total: (depth) => depth.delayed + depth.retrying },
  { state: 'pending', tone: 'neutral', total: (depth) => depth.ready },
  { state: 'in_flight', tone: 'info', total: (depth) => depth.leased },
  { state: 'completed', tone: 'good', total: (depth) => depth.acknowledged },
  { state: 'dead', tone: 'bad', total: (depth) => depth.dead },
  { state: 'cancelled', tone: 'neutral', total: (depth) => depth.cancelled },
];

/** The tabs of a list of jobs, with the counts of a queue if it is given. @param {Api['Depth']} [depth] @returns {[string, string, number?][]} */
export const stateTabs = (depth) => [
  ['', 'All'],
  ...JOB_STATES.map(
    ({ state, total }) => /** @type {[string, string, number?]} */ ([state, words(state), depth && total(depth)]),
  ),
];

/** How long the current or last attempt took. A cancelled job may have ended long after its last attempt. @param {Api['Job']} job */
export function jobDuration({ state, started_ms, ended_ms }) {
  const end = state === 'in_flight' ? Date.now() : ended_ms;
  return duration(started_ms && end && state !== 'cancelled' ? Math.max(1, end - started_ms) : null);
}

/** @param {Api['Job']} job */
export const jobBadge = (job) => badge(words(job.state), JOB_STATES.find(({ state }) => state === job.state)?.tone);

/** Whether a scheduled job is in backoff. A debounced job has a `retry_at_ms` too. @param {Api['Job']} job */
export const isRetry = ({ retry_at_ms, history }) => !!retry_at_ms && history.length > 0;

/** @param {string} state */
export const isUnfinished = (state) => ['scheduled', 'pending', 'in_flight'].includes(state);
