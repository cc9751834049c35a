import { cli } from '../../lib/cli.js';
import { count, dateTime, duration, NONE, relative, words } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { href, route } from '../../lib/router.js';
import { actionButton } from '../../ui/action.js';
import { linkButton } from '../../ui/buttons.js';
import { Flow } from '../../ui/flow.js';
import { badge, code, link, muted } from '../../ui/inline.js';
import { facts, Heading, panel, stats, tabs } from '../../ui/layout.js';
import { empty, incomplete, loaded } from '../../ui/states.js';
import { pagedTable } from '../../ui/table.js';
import { component } from '../../vendor/vendor.js';
import { Unmatched } from '../jobs/unmatched.js';
import { deleteQueue, pauseButton } from './actions.js';
import { alterQueue } from './alter.js';
import { bulkChange } from './bulk.js';
import { DeadLetters } from './dead-letters.js';
import { QUEUE_COLUMNS, queueBadge } from './list.js';

const Workers = component(
  /** @param {{ queue: Api['Queue'] }} props */
  ({ queue: { name: queue, jobs } }) =>
    pagedTable(useApi('/queues/{queue}/workers', { queue, after: route.value.query.after }), {
      label: 'Workers',
      columns: [
        ['Worker', ({ name }) => code(name), 'name'],
        [
          'Status',
          ({ leased, waiting }) => (leased ? badge('Working', 'info') : badge(waiting ? 'Waiting for work' : 'Idle')),
        ],
        ['Types', ({ types }) => types.join(', ') || muted('Any'), 'wrap'],
        ['Tags', ({ tags }) => tags.join(', ') || NONE, 'wrap'],
        ['In flight', ({ leased }) => count(leased), 'number'],
        ['Last request', ({ idle_ms }) => (idle_ms == null ? NONE : relative(Date.now() - idle_ms)), 'number'],
      ],
      empty: empty(
        'groups',
        'No workers',
        'Records wait in the queue until a worker leases them.',
        jobs ? cli('gq jobs run', [], { queue, exec: './handler.sh' }) : cli('gq consume', [], { queue }),
        jobs
          ? undefined
          : 'This command acknowledges the whole backlog as it prints it, so no worker receives those records.',
      ),
    }),
);

/** @param {Api['Queue']} queue */
function queueSettings(queue) {
  const { topic, dead_letter_topic, settings } = queue;
  const content = facts({
    Topic: link(topic, ['topics', topic]),
    'Dead-letter topic':
      settings.config?.dead_letters === 'discard' ? 'None' : link(dead_letter_topic, ['topics', dead_letter_topic]),
    Order: queue.by_key ? 'By key' : 'None',
    Priorities: queue.priorities ? 'On' : 'Off',
    Lease: duration(settings.lease_ms),
    'Maximum attempts': settings.config?.attempts === 'unlimited' ? 'Unlimited' : settings.max_attempts,
    'Retry backoff':
      settings.retry_ms?.map(duration).join(', ') ||
      `${duration(settings.retry_first_ms)} to ${duration(settings.retry_max_ms)}`,
    'Maximum age': settings.hold_ms ? duration(settings.hold_ms) : 'Unlimited',
    Concurrency: settings.running_max || 'Unlimited',
    Rate: settings.rate || 'Unlimited',
    'Concurrency per key': settings.key_running_max || 'Unlimited',
    'Rate per key': settings.key_rate || 'Unlimited',
    ...Object.fromEntries(Object.entries(settings.config ?? {}).map(([key, value]) => [words(key), words(value)])),
  });
  return panel('Settings', content, [
    actionButton('Edit settings', () => alterQueue(queue)),
    actionButton('Delete queue', () => deleteQueue(queue), { kind: 'danger' }),
  ]);
}

/** @param {Api['Queue']} queue */
function backfill({ from_time_ms: from, to_time_ms: to, finished, depth }) {
  if (from == null && to == null) return null;
  const settled = depth.acknowledged + depth.dead;
  const total = settled + depth.ready + depth.leased + depth.retrying;
  const content = facts({
    From: from == null ? 'The beginning' : dateTime(from),
    To: to == null ? 'No end' : dateTime(to),
    Progress: finished ? 'Finished' : `${Math.floor((100 * settled) / Math.max(1, total))}%`,
    Acknowledged: `${count(depth.acknowledged)} of ${count(total)}`,
  });
  return panel('Backfill', content);
}

/** @param {Api['Queue']} queue */
function queueStats(queue) {
  const scheduled = `${count(queue.depth.delayed)} delayed, ${count(queue.depth.retrying)} in backoff or waiting`;
  const numbers = QUEUE_COLUMNS.filter(([, , kind]) => kind === 'number');
  return stats(numbers.map(([title, cell]) => [title, cell(queue), title === 'Scheduled' && scheduled]));
}

/** @param {string} name */
export function queueScreen(name) {
  const resource = useApi('/queues/{queue}', { queue: name }, 2000);
  const { data } = resource;
  return [
    Heading({
      title: name,
      parents: [link('Queues', ['queues'])],
      status: data && queueBadge(data),
      actions: data && [
        data.jobs ? linkButton('Jobs', href(['jobs', name])) : linkButton('Messages', href(['topics', data.topic])),
        pauseButton(data),
        actionButton('Purge', () => bulkChange('purge', name, {}), { kind: 'danger' }),
      ],
    }),
    loaded(resource, (queue) => [
      incomplete('partitions', queue.unavailable_partitions),
      queueStats(queue),
      backfill(queue),
      queue.jobs && Unmatched({ queue: name }),
      Flow({ kind: 'queue', name, folded: route.value.query.tab === 'dead' }),
      tabs('tab', [
        ['', 'Workers and settings'],
        ['dead', 'Dead letters', queue.depth.dead],
      ]),
      route.value.query.tab === 'dead'
        ? DeadLetters({ queue: name })
        : [panel('Workers', Workers({ queue })), queueSettings(queue)],
    ]),
  ];
}
