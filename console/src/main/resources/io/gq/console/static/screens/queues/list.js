import { count, duration, plural, words } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { route } from '../../lib/router.js';
import { actionButton } from '../../ui/action.js';
import { Search } from '../../ui/filters.js';
import { badge, highlight, link, muted, row } from '../../ui/inline.js';
import { card, Heading, toolbar } from '../../ui/layout.js';
import { empty } from '../../ui/states.js';
import { pagedTable } from '../../ui/table.js';
import { isUnfinished, JOB_STATES } from '../jobs/states.js';
import { createQueue } from './actions.js';

/** @param {Api['Queue']} queue */
export function queueBadge({ settings, finished, unavailable_partitions: missing }) {
  if (missing.length) return badge(`${plural(missing.length, 'partition')} unavailable`, 'bad');
  if (finished) return badge('Finished');
  return settings.paused ? badge('Paused', 'warn') : badge('Active', 'good');
}

/** @param {Api['Queue']} queue */
const deadLink = ({ name, depth }) => link(highlight(depth.dead, 'bad'), ['queues', name], { tab: 'dead' });

/** @param {(typeof JOB_STATES)[number]} state @returns {import('../../ui/table.js').Column<Api['Queue']>} */
const stateColumn = ({ state, total }) => [words(state), ({ depth }) => count(total(depth)), 'number'];

/** @type {import('../../ui/table.js').Column<Api['Queue']>[]} */
export const QUEUE_COLUMNS = [
  [
    'Queue',
    ({ name, unavailable_partitions: missing }) =>
      row(link(name, ['queues', name]), missing.length > 0 && muted('(partial counts)')),
    'name',
  ],
  ['Status', (queue) => row(queueBadge(queue), queue.jobs && badge('Jobs'))],
  ...JOB_STATES.filter(({ state }) => isUnfinished(state)).map(stateColumn),
  ['Dead', deadLink, 'number'],
  ['Oldest', ({ depth }) => duration(depth.oldest_ms || null), 'number'],
];

export const noQueues = () =>
  empty(
    'queues',
    'No queues yet',
    'A queue distributes the records of a topic among workers.',
    'gq-admin create-queue orders',
  );

export function queuesScreen() {
  const { q, after } = route.value.query;
  return [
    Heading({
      title: 'Queues',
      about: 'Each record is leased to one worker at a time, until it is acknowledged or dead.',
      actions: actionButton('Create queue', () => createQueue(''), { kind: 'primary', icon: 'plus' }),
    }),
    card(
      toolbar(Search({ label: 'Search queues' })),
      pagedTable(useApi('/queues', { q, after }), {
        label: 'Queues',
        id: ({ id }) => id,
        columns: QUEUE_COLUMNS,
        filtered: q,
        empty: noQueues(),
      }),
    ),
  ];
}
