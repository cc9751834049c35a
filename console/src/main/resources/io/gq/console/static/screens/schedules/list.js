import { isUnsupported } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { count, exactDuration } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { href, route } from '../../lib/router.js';
import { actionButton } from '../../ui/action.js';
import { linkButton } from '../../ui/buttons.js';
import { Search } from '../../ui/filters.js';
import { ago, badge, code, link, muted, row } from '../../ui/inline.js';
import { card, Heading, panel, toolbar } from '../../ui/layout.js';
import { empty, incomplete } from '../../ui/states.js';
import { pagedTable } from '../../ui/table.js';
import { snippet } from '../../ui/value.js';
import { html } from '../../vendor/vendor.js';
import { batchLink } from '../jobs/links.js';
import { useIsJobQueue } from '../jobs/queues.js';
import {
  createSchedule,
  deleteSchedule,
  deliverNow,
  fireSchedule,
  pauseSchedule,
  resumeSchedule,
  scheduleId,
} from './actions.js';

/** @param {string} [topic] */
const createButton = (topic) =>
  actionButton('Create schedule', () => createSchedule(topic), { kind: 'primary', icon: 'plus' });

const noSchedules = (topic = 'reports', title = 'Nothing is scheduled', jobs = false) =>
  empty(
    'schedules',
    title,
    'A schedule delivers a record or enqueues a job repeatedly.',
    cli('gq schedule create', [topic, 'ping'], { name: 'heartbeat', every: '30s', 'job-id': jobs && 'heartbeat' }),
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

/** @param {Api['Schedule']} item */
const recurs = ({ cron, every_ms }) => !!(cron || every_ms);

/** @param {Api['Schedule']} schedule */
const rule = ({ cron, zone, every_ms }) => (cron ? row(code(cron), muted(zone)) : `Every ${exactDuration(every_ms)}`);

/** @param {Api['Schedule']} item */
const subject = ({ job_id, job_type, key }) =>
  job_id ? [code(job_id), ' ', job_type && badge(job_type)] : snippet(key);

/** @param {string} topic @param {Api['Schedule']} schedule */
function lastRun(topic, { last_fired_ms, last_job_id, key }) {
  if (!last_job_id) return ago(last_fired_ms);
  const exact = key?.encoding === 'utf8' && !key.truncated;
  return link(ago(last_fired_ms), ['jobs', topic, last_job_id], { key: exact ? key.data : undefined });
}

/** @param {Api['Schedule']} schedule */
function lastSkip({ skip_if_open, last_skipped_ms }) {
  if (!skip_if_open) return muted('Never skips');
  return last_skipped_ms ? ago(last_skipped_ms) : 'None yet';
}

/** @param {string} topic @param {Api['Schedule']} item */
function buttons(topic, item) {
  const { name, paused, after_batch, current_id } = item;
  return [
    name && actionButton('Run now', () => fireSchedule(topic, name, current_id)),
    name &&
      actionButton(paused ? 'Resume' : 'Pause', () =>
        (paused ? resumeSchedule : pauseSchedule)(topic, name, current_id),
      ),
    !recurs(item) && !after_batch && actionButton('Deliver now', () => deliverNow(topic, item)),
    actionButton('Delete', () => deleteSchedule(topic, item), { kind: 'danger' }),
  ];
}

/** @typedef {import('../../lib/resource.js').Resource<Api['NamedSchedulePage'] & Partial<Api['SchedulePage']>>} Items */

/** @param {Items} resource @param {(items: Api['Schedule'][]) => Api['Schedule'][]} change @returns {Items} */
const withItems = ({ data, error }, change) => ({
  error,
  data: data && { ...data, total: undefined, items: change(data.items) },
});

/** @param {string} topic @param {Items} schedules @param {boolean} [jobs] */
const recurringTable = (topic, schedules, jobs) =>
  pagedTable(schedules, {
    label: 'Recurring schedules',
    cursor: 'after-name',
    id: (item) => item.name ?? scheduleId(item),
    columns: [
      ['Name or ID', (item) => (item.name ? html`<strong>${item.name}</strong>` : scheduleId(item)), 'name'],
      ['Repeats', rule],
      ['Next run', ({ paused, due_ms }) => (paused ? badge('Paused', 'warn') : ago(due_ms))],
      ['Last run', (item) => lastRun(topic, item)],
      ['Last skip', lastSkip],
      [
        'Delivers',
        (item) => [item.job_type ? badge(item.job_type) : item.key && snippet(item.key), ' ', snippet(item.value)],
        'fill',
      ],
      ['Actions', (item) => buttons(topic, item), 'actions'],
    ],
    empty: noSchedules(topic, 'No recurring schedules', jobs),
  });

/** @param {string} topic @param {Items} records */
const delayedTable = (topic, records) =>
  pagedTable(records, {
    label: 'Delayed records',
    id: scheduleId,
    columns: [
      ['ID', scheduleId],
      [
        'Due',
        ({ after_batch, due_ms }) => (after_batch ? ['After batch ', batchLink(topic, after_batch)] : ago(due_ms)),
        'name',
      ],
      ['Job or key', subject, 'name'],
      ['Value', ({ value }) => snippet(value), 'fill'],
      ['Actions', (item) => buttons(topic, item), 'actions'],
    ],
    empty: empty('schedules', 'No delayed records', 'A delayed record or job is listed here until it is due.'),
  });

/** @param {string} topic */
export function schedulesScreen(topic) {
  const { after, 'after-name': afterName } = route.value.query;
  const jobs = useIsJobQueue(topic);
  const named = useApi('/topics/{topic}/named-schedules', { topic, after: afterName });
  const byDueTime = useApi('/topics/{topic}/schedules', { topic, after });
  // Only the list by due time has schedules without a name, and it is the only list of earlier brokers.
  const unnamed = byDueTime.data?.items.filter((item) => recurs(item) && !item.name) ?? [];
  const schedules = isUnsupported(named.error)
    ? { data: byDueTime.data && { items: byDueTime.data.items.filter(recurs) } }
    : withItems(named, (items) => [...items, ...unnamed]);
  const delayed = withItems(byDueTime, (items) => items.filter((item) => !recurs(item)));
  return [
    Heading({
      title: topic,
      parents: [link('Schedules', ['schedules'])],
      actions: [linkButton('Messages', href(['topics', topic])), createButton(topic)],
    }),
    panel('Recurring schedules', recurringTable(topic, schedules, jobs)),
    panel('Delayed records', delayedTable(topic, delayed)),
  ];
}
