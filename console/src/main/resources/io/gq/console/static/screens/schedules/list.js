import { cli } from '../../lib/cli.js';
import { count, exactDuration } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { href, route } from '../../lib/router.js';
import { actionButton } from '../../ui/action.js';
import { linkButton } from '../../ui/buttons.js';
import { Search } from '../../ui/filters.js';
import { ago, badge, code, link, muted, row } from '../../ui/inline.js';
import { card, Heading, toolbar } from '../../ui/layout.js';
import { empty, incomplete } from '../../ui/states.js';
import { pagedTable } from '../../ui/table.js';
import { snippet } from '../../ui/value.js';
import { html } from '../../vendor/vendor.js';
import { createSchedule, deleteSchedule, deliverNow, scheduleId } from './actions.js';

/** @param {string} [topic] */
const createButton = (topic) =>
  actionButton('Create schedule', () => createSchedule(topic), { kind: 'primary', icon: 'plus' });

const noSchedules = (topic = 'reports') =>
  empty(
    'schedules',
    'Nothing is scheduled',
    'Schedules and delayed records are listed here until they are due.',
    cli('gq schedule create', [topic, 'ping'], { name: 'heartbeat', every: '30s' }),
  );

export function scheduledTopicsScreen() {
  const { q, after } = route.value.query;
  const resource = useApi('/schedules', { q, after }, 5000);
  return [
    Heading({
      title: 'Schedules',
      about: 'Topics and job queues that have recurring schedules or delayed records.',
      actions: createButton(),
    }),
    incomplete('brokers', resource.data?.unavailable_brokers),
    card(
      toolbar(Search({ label: 'Search topics' })),
      pagedTable(resource, {
        label: 'Topics',
        columns: [
          ['Topic', ({ name }) => link(name, ['schedules', name]), 'fill'],
          ['Schedules and delayed records', ({ waiting }) => count(waiting), 'number'],
        ],
        filtered: q,
        empty: noSchedules(),
      }),
    ),
  ];
}

/** @param {Api['Schedule']} schedule */
function rule({ cron, zone, every_ms }) {
  if (cron) return row(code(cron), muted(zone));
  return every_ms ? `Every ${exactDuration(every_ms)}` : muted('Once');
}

/** @param {string} topic */
export const schedulesScreen = (topic) => [
  Heading({
    title: topic,
    parents: [link('Schedules', ['schedules'])],
    actions: [linkButton('Messages', href(['topics', topic])), createButton(topic)],
  }),
  card(
    pagedTable(useApi('/topics/{topic}/schedules', { topic, after: route.value.query.after }), {
      label: 'Schedules',
      id: scheduleId,
      columns: [
        ['Name or ID', (item) => (item.name ? html`<strong>${item.name}</strong>` : scheduleId(item)), 'name'],
        ['Repeats', rule],
        ['Next delivery', ({ due_ms }) => ago(due_ms)],
        [
          'Job or key',
          ({ job_id, job_type, key }) => (job_id ? row(code(job_id), job_type && badge(job_type)) : snippet(key)),
          'name',
        ],
        ['Value', ({ value }) => snippet(value), 'fill'],
        [
          'Actions',
          (item) => [
            !item.cron && !item.every_ms && actionButton('Deliver now', () => deliverNow(topic, item)),
            actionButton('Delete', () => deleteSchedule(topic, item), { kind: 'danger' }),
          ],
          'actions',
        ],
      ],
      empty: noSchedules(topic),
    }),
  ),
];
