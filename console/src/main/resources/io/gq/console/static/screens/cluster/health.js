import { cluster, HEALTH_TONES } from '../../lib/cluster.js';
import { link, muted } from '../../ui/inline.js';
import { notice } from '../../ui/states.js';
import { html } from '../../vendor/vendor.js';

const TITLES = { degraded: 'The cluster needs attention.', unavailable: 'The cluster cannot serve all requests.' };

/** @param {Api['HealthProblem']} problem */
function problemLine({ kind, message, advice, broker }) {
  const target = broker
    ? link(`Show broker ${broker}`, ['brokers', broker])
    : kind === 'leaderless' && link('Show partitions', ['partitions'], { state: kind });
  return html`<p>${message} ${muted(advice)} ${target}</p>`;
}

/** @param {Api['Health']} health */
export const healthNotice = ({ status, summary, problems }) =>
  notice(HEALTH_TONES[status], status === 'healthy' ? summary : TITLES[status], problems.map(problemLine));

export function problemsNotice() {
  const health = cluster.value.data?.health;
  return health && health.status !== 'healthy' && healthNotice(health);
}
