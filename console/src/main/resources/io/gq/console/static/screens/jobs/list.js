import { words } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { href, route } from '../../lib/router.js';
import { actionButton } from '../../ui/action.js';
import { linkButton } from '../../ui/buttons.js';
import { Search } from '../../ui/filters.js';
import { Flow } from '../../ui/flow.js';
import { highlight, link } from '../../ui/inline.js';
import { card, Heading, tabs, toolbar } from '../../ui/layout.js';
import { empty, loaded } from '../../ui/states.js';
import { pagedTable } from '../../ui/table.js';
import { createQueue, pauseButton } from '../queues/actions.js';
import { queueBadge } from '../queues/list.js';
import { enqueueJob } from './enqueue.js';
import { JOB_STATES, stateTabs } from './states.js';
import { JobTable } from './table.js';
import { Unmatched } from './unmatched.js';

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

/** @param {string} queue */
export function jobsScreen(queue) {
  const resource = useApi('/queues/{queue}', { queue });
  const { data } = resource;
  const { q, key, batch, order } = route.value.query;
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
    loaded(resource, ({ depth }) => [
      Unmatched({ queue }),
      Flow({ kind: 'queue', name: queue, folded: true }),
      tabs('state', stateTabs(depth), { q, key, batch, order }),
      JobTable({ queue }),
    ]),
  ];
}
