import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { plural } from '../../lib/format.js';
import { navigate } from '../../lib/router.js';
import { actionButton, openAction } from '../../ui/action.js';
import { optional } from '../../ui/field.js';

/** @param {'' | 'jobs'} initialKind */
export const createQueue = (initialKind) =>
  openAction({
    title: 'Create queue',
    about: 'You can change the lease, retries and limits afterwards.',
    fields: {
      name: { label: 'Name', required: true, half: true },
      kind: {
        label: 'Holds',
        choices: [
          ['', 'Records'],
          ['jobs', 'Jobs with ids and results'],
        ],
        value: initialKind,
        half: true,
      },
      partitions: {
        label: 'Partitions of a new topic',
        type: 'number',
        placeholder: 'Cluster default',
        when: ['kind', ''],
        half: true,
      },
      jobPartitions: {
        label: 'Partitions of a new topic',
        type: 'number',
        value: '6',
        placeholder: 'Cluster default',
        help: 'A job queue cannot add partitions later.',
        when: ['kind', 'jobs'],
        half: true,
      },
      order: {
        label: 'Order',
        choices: [
          ['', 'None'],
          ['key', 'By key'],
        ],
        half: true,
      },
      topic: { label: 'Topic', placeholder: 'Same as the name', when: ['kind', ''], half: true },
      start: {
        label: 'Delivers',
        choices: [
          ['', 'New records'],
          ['all', 'Existing and new records'],
        ],
        when: ['kind', ''],
        half: true,
      },
      from: {
        label: 'Backfill from',
        type: 'datetime-local',
        help: 'Local time. Replays the records of an existing topic.',
        when: ['kind', ''],
        half: true,
      },
      to: {
        label: 'Backfill to',
        type: 'datetime-local',
        help: 'If empty, the queue continues with new records.',
        when: ['kind', ''],
        half: true,
      },
    },
    command: ({ name, kind, start, from, to, partitions, jobPartitions, ...rest }) =>
      cli('gq-admin create-queue', [name || 'NAME'], {
        jobs: !!kind,
        'from-beginning': !!start && !from,
        'from-time': from && new Date(from).toJSON(),
        'to-time': to && new Date(to).toJSON(),
        partitions: partitions || jobPartitions,
        ...rest,
      }),
    async run({ name, kind, partitions, jobPartitions, order, topic, start, from, to }) {
      const body = {
        jobs: !!kind,
        topic: topic || undefined,
        partitions: optional(partitions || jobPartitions, Number),
        by_key: !!order,
        from_beginning: !!start,
        from_time_ms: optional(from, Date.parse),
        to_time_ms: optional(to, Date.parse),
      };
      const created = await api('put', '/queues/{queue}', { queue: name }, body);
      navigate([kind || 'queues', name]);
      return `Queue ${name} is ready, with ${plural(created.partitions, 'partition')}.`;
    },
  });

/** @param {Api['Queue']} queue */
export function pauseButton({ name, id, settings: { paused } }) {
  const verb = paused ? 'Resume' : 'Pause';
  const open = () =>
    openAction({
      title: `${verb} queue ${name}`,
      about: paused
        ? 'Workers receive records again.'
        : 'Suspends delivery. Producers continue, and workers finish the records that they hold.',
      command: () => cli(`gq-admin ${verb.toLowerCase()}-queue`, [name]),
      async run() {
        await api('patch', '/queues/{queue}', { queue: name, expected_id: id }, { paused: !paused });
        return `${verb}d queue ${name}.`;
      },
    });
  return actionButton(verb, open, { icon: paused ? 'play' : 'pause' });
}

/** @param {Api['Queue']} queue */
export const deleteQueue = ({ name: queue, id }) =>
  openAction({
    title: `Delete queue ${queue}`,
    about:
      'Permanently deletes the queue and the status of its records and jobs. Its topics are kept. To empty the queue, purge it instead.',
    destructive: true,
    confirm: queue,
    command: () => cli('gq-admin delete-queue', [queue]),
    async run() {
      await api('delete', '/queues/{queue}', { queue, expected_id: id });
      navigate(['queues']);
      return `Deleted queue ${queue}.`;
    },
  });
