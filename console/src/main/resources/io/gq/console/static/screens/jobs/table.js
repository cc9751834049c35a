import { isUnsupported } from '../../lib/api.js';
import { errorLine } from '../../lib/failure.js';
import { useApi } from '../../lib/resource.js';
import { href, route, setQuery } from '../../lib/router.js';
import { actionButton } from '../../ui/action.js';
import { linkButton } from '../../ui/buttons.js';
import { filter, Search } from '../../ui/filters.js';
import { ago, code, muted, row } from '../../ui/inline.js';
import { card, toolbar } from '../../ui/layout.js';
import { toast } from '../../ui/overlays.js';
import { empty } from '../../ui/states.js';
import { pagedTable } from '../../ui/table.js';
import { component, html, useEffect } from '../../vendor/vendor.js';
import { bulkChange } from '../queues/bulk.js';
import { jobButtons } from './actions.js';
import { batchLink, jobLink } from './links.js';
import { signalButton } from './signal.js';
import { isRetry, isUnfinished, jobBadge, jobDuration } from './states.js';
import { successorLink, waitSummary } from './waits.js';

const DETAIL_CHARS = 300;

/** @param {string} queue @param {Api['Job']} job */
export function jobDetails(queue, job) {
  const { state, retry_at_ms, due_ms, after_batch, worker, progress, result, result_dropped, history } = job;
  const cause = errorLine(history.at(-1)?.text ?? '').slice(0, DETAIL_CHARS);
  if (after_batch) return ['Waits for batch ', batchLink(queue, after_batch)];
  if (job.waiting_for) return waitSummary(queue, job.waiting_for);
  if (job.superseded_by) return ['Superseded by ', successorLink(queue, job)];
  if (state === 'scheduled')
    return isRetry(job) ? ['Retry ', ago(retry_at_ms), ' ', code(cause)] : ['Due ', ago(retry_at_ms ?? due_ms)];
  if (state === 'in_flight') return [progress, ' ', muted(worker)];
  if (result_dropped) return muted('The result was too large to store');
  return code(result?.slice(0, DETAIL_CHARS) ?? cause);
}

/** @param {string} queue @param {Api['Filter']} selection */
function bulkButtons(queue, selection) {
  const { state, q, key, batch } = selection;
  const scope = q || key || batch ? 'matching' : 'all';
  return row(
    state === 'scheduled' && actionButton(`Run ${scope} now`, () => bulkChange('run-now', queue, selection)),
    state === 'dead' && [
      linkButton('Filter by cause', href(['queues', queue], { tab: 'dead', key })),
      actionButton(`Retry ${scope}`, () => bulkChange('redrive', queue, { key }), {
        disabledBecause: (q || batch) && 'Dead jobs are selected by key or by cause, not by a search or a batch.',
      }),
    ],
    (!state || isUnfinished(state)) &&
      actionButton(`Cancel ${scope}`, () => bulkChange('cancel', queue, selection), { kind: 'danger' }),
  );
}

/** @param {string} queue @param {Api['Job']} job */
function identity(queue, job) {
  const labels = [
    job.type,
    job.key !== job.id && ['key ', code(job.key)],
    job.batch && ['batch ', batchLink(queue, job.batch)],
  ];
  const shown = labels.filter(Boolean).map((label, i) => [i > 0 && ' · ', label]);
  return [jobLink(queue, job), shown.length > 0 && html`<small>${shown}</small>`];
}

/** @param {string} queue @returns {import('../../ui/table.js').Column<Api['Job']>[]} */
const columns = (queue) => [
  ['Job', (job) => identity(queue, job), 'name'],
  ['State', jobBadge],
  ['Enqueued', (job) => ago(job.enqueued_ms), 'number'],
  ['Duration', jobDuration, 'number'],
  ['Attempts', (job) => job.attempts, 'number'],
  ['Details', (job) => jobDetails(queue, job), 'fill'],
  [
    'Actions',
    (job) => [job.waiting_for?.kind === 'signal' && signalButton(queue, job), jobButtons(queue, job)],
    'actions',
  ],
];

export const JobTable = component(
  /** @param {{ queue: string, batch?: string }} props `batch` replaces the filter of that name */
  ({ queue, batch: fixed }) => {
    const { q, key, after, batch: searched } = route.value.query;
    const state = /** @type {Api['JobState'] | undefined} */ (route.value.query.state);
    const selection = { state, q, key, batch: fixed ?? searched };
    // Oldest first is the API's default, and the only order that earlier brokers know.
    const order = route.value.query.order === 'oldest' ? undefined : 'newest';
    const jobs = useApi('/queues/{queue}/jobs', { queue, ...selection, order, after }, q ? 15_000 : 3000);
    const fallBack = !!order && !selection.batch && isUnsupported(jobs.error);
    useEffect(() => {
      if (!fallBack) return;
      setQuery({ order: 'oldest' });
      toast('Showing the oldest jobs first. The other order needs version 0.4.0 on all brokers.', 'info');
    }, [fallBack]);
    return card(
      toolbar(
        Search({ label: 'Search id, key or type' }),
        Search({ label: 'Exact key', param: 'key' }),
        !fixed && Search({ label: 'Exact batch', param: 'batch' }),
        filter('Order', 'order', [
          ['', 'Newest first'],
          ['oldest', 'Oldest first'],
        ]),
        bulkButtons(queue, selection),
      ),
      pagedTable(fallBack ? {} : jobs, {
        label: 'Jobs',
        id: (job) => `${job.partition}-${job.offset}`,
        columns: columns(queue),
        filtered: q || key || (!fixed && searched),
        note: order ? undefined : 'By partition',
        empty: empty(
          'jobs',
          state ? 'No jobs in this state' : 'No jobs yet',
          'Finished jobs stay listed for the deduplication window of the queue.',
        ),
      }),
    );
  },
);
