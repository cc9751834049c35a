import { NONE, words } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { href, route } from '../../lib/router.js';
import { actionButton } from '../../ui/action.js';
import { linkButton } from '../../ui/buttons.js';
import { Search } from '../../ui/filters.js';
import { ago, code, highlight, link, muted, row } from '../../ui/inline.js';
import { card, Heading, tabs, toolbar } from '../../ui/layout.js';
import { empty, loaded } from '../../ui/states.js';
import { pagedTable } from '../../ui/table.js';
import { component } from '../../vendor/vendor.js';
import { createQueue, pauseButton } from '../queues/actions.js';
import { bulkChange } from '../queues/bulk.js';
import { queueBadge } from '../queues/list.js';
import { enqueueJob, jobButtons } from './actions.js';
import { isUnfinished, JOB_STATES, jobBadge } from './states.js';

export function jobQueuesScreen() {
  const { q, after } = route.value.query;
  /** @type {import('../../ui/table.js').Column<Api['Queue']>[]} */
  const totals = JOB_STATES.map(({ state, tone, total }) => [
    words(state),
    ({ name, depth }) => link(highlight(total(depth), tone), ['jobs', name], { state }),
    'number',
  ]);
  return [
    Heading({
      title: 'Jobs',
      about: 'Open a job queue to inspect, retry and cancel its jobs.',
      actions: actionButton('Create job queue', () => createQueue('jobs'), { kind: 'primary', icon: 'plus' }),
    }),
    card(
      toolbar(Search({ label: 'Search job queues' })),
      pagedTable(useApi('/queues', { jobs: true, q, after }), {
        label: 'Job queues',
        id: ({ id }) => id,
        columns: [['Queue', ({ name }) => link(name, ['jobs', name]), 'name'], ['Status', queueBadge], ...totals],
        filtered: q,
        empty: empty(
          'jobs',
          'No job queues yet',
          'A job has an id, a status and a result. The first job creates its queue.',
          `echo '{"id": "mail-1"}' | gq jobs enqueue`,
        ),
      }),
    ),
  ];
}

/** @param {Api['Job']} job */
function latest({ state, retry_at_ms, due_ms, worker, progress, result, history }) {
  if (state === 'scheduled') return [retry_at_ms ? 'Retry ' : 'Due ', ago(retry_at_ms ?? due_ms)];
  if (state === 'in_flight') return [progress, ' ', muted(worker)];
  return code(result ?? history.at(-1)?.text);
}

const JobTable = component(
  /** @param {{ queue: string }} props */
  ({ queue }) => {
    const { q, key, after } = route.value.query;
    const state = /** @type {Api['JobState'] | undefined} */ (route.value.query.state);
    const scope = q || key ? 'matching' : 'all';
    return card(
      toolbar(
        Search({ label: 'Search id, key or type' }),
        Search({ label: 'Exact key', param: 'key' }),
        row(
          state === 'scheduled' &&
            actionButton(`Run ${scope} now`, () => bulkChange('run-now', queue, { state, q, key })),
          state === 'dead' && [
            linkButton('Filter by cause', href(['queues', queue], { tab: 'dead', key })),
            actionButton(`Retry ${scope}`, () => bulkChange('redrive', queue, { key }), {
              disabledBecause: q && 'Clear the search. Dead jobs are selected by key or by cause.',
            }),
          ],
          (!state || isUnfinished(state)) &&
            actionButton(`Cancel ${scope}`, () => bulkChange('cancel', queue, { state, q, key }), { kind: 'danger' }),
        ),
      ),
      pagedTable(useApi('/queues/{queue}/jobs', { queue, state, q, key, after }, q ? 15_000 : 3000), {
        label: 'Jobs',
        id: (job) => `${job.partition}-${job.offset}`,
        columns: [
          ['Job', (job) => link(job.id, ['jobs', queue, job.id], { key: job.key }), 'name'],
          ['State', jobBadge],
          ['Type', (job) => job.type || NONE, 'name'],
          ['Key', (job) => code(job.key === job.id ? '' : job.key), 'name'],
          ['Attempts', (job) => job.attempts, 'number'],
          ['Details', latest, 'fill'],
          ['Actions', (job) => jobButtons(queue, job), 'actions'],
        ],
        filtered: q || key,
        empty: empty(
          'jobs',
          state ? 'No jobs in this state' : 'No jobs yet',
          'Finished jobs stay listed for the deduplication window of the queue.',
        ),
      }),
    );
  },
);

/** @param {string} queue */
export function jobsScreen(queue) {
  const resource = useApi('/queues/{queue}', { queue });
  const { data } = resource;
  const { q, key } = route.value.query;
  return [
    Heading({
      title: queue,
      parents: [link('Jobs', ['jobs'])],
      status: data && queueBadge(data),
      actions: data && [
        linkButton('Workers and settings', href(['queues', queue])),
        pauseButton(data),
        actionButton('Enqueue job', () => enqueueJob(queue), { kind: 'primary', icon: 'plus' }),
      ],
    }),
    loaded(resource, ({ depth }) => {
      /** @type {[string, string, number][]} */
      const states = JOB_STATES.map(({ state, total }) => [state, words(state), total(depth)]);
      return [tabs('state', [['', 'All'], ...states], { q, key }), JobTable({ queue })];
    }),
  ];
}
