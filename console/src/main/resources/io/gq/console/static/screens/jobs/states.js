import { words } from '../../lib/format.js';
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

/** @param {Api['Job']} job */
export const jobBadge = (job) => badge(words(job.state), JOB_STATES.find(({ state }) => state === job.state)?.tone);

/** @param {string} state */
export const isUnfinished = (state) => ['scheduled', 'pending', 'in_flight'].includes(state);
