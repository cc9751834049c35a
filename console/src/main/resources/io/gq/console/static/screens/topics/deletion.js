import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { bytes, count, plural } from '../../lib/format.js';
import { navigate } from '../../lib/router.js';
import { openAction } from '../../ui/action.js';
import { optional } from '../../ui/field.js';
import { notice, paragraph } from '../../ui/states.js';
import { table } from '../../ui/table.js';
import { html } from '../../vendor/vendor.js';
import { partitionChoices } from '../records/browser.js';
import { readerLink } from './readers.js';

/** @param {Api['TruncationPlan']} plan */
function truncationView({ offsets, partitions }) {
  if (!offsets) return notice('info', 'No record would be deleted.');
  return [
    notice('warn', `This deletes ${plural(offsets, 'record')}.`),
    table({
      label: 'Plan',
      rows: partitions.filter((range) => range.end_offset > range.start_offset),
      columns: [
        ['Partition', ({ partition }) => partition],
        ['First offset', ({ start_offset }) => count(start_offset), 'number'],
        ['New first offset', ({ end_offset }) => count(end_offset), 'number'],
        ['Deleted', (range) => count(range.end_offset - range.start_offset), 'number'],
      ],
    }),
  ];
}

/** @param {Api['Topic']} topic */
export const deleteRecords = ({ name: topic, partitions }) =>
  openAction({
    title: `Delete records of ${topic}`,
    about:
      'Permanently deletes the oldest records, even if a group has not read them or they are dead letters. Records that arrive after the preview are kept, and offsets are not reused.',
    destructive: true,
    confirm: topic,
    fields: {
      scope: {
        label: 'Delete',
        choices: [
          ['', 'All records'],
          ['time', 'Before a time'],
          ['offset', 'Before an offset'],
        ],
        half: true,
      },
      partition: { label: 'Partition', choices: partitionChoices(partitions), half: true },
      time: { label: 'Local time', type: 'datetime-local', required: true, when: ['scope', 'time'] },
      offset: { label: 'First offset to keep', type: 'number', required: true, when: ['scope', 'offset'] },
    },
    command: ({ scope, partition, time, offset }) =>
      cli('gq-admin delete-records', [topic], {
        all: !scope,
        before: scope === 'time' && (new Date(time).toJSON() ?? 'TIME'),
        partition: partition || (scope === 'offset' && 'N'),
        'before-offset': scope === 'offset' && (offset || 'OFFSET'),
      }),
    async plan({ partition, time, offset }) {
      if (offset && !partition) throw new Error('Choose a partition, because each has its own offsets.');
      const selection = {
        partition: optional(partition, Number),
        before_ms: optional(time, Date.parse),
        before_offset: optional(offset, Number),
      };
      return api('post', '/topics/{topic}/truncate', { topic }, { dry_run: true, ...selection });
    },
    review: truncationView,
    isEmpty: ({ offsets }) => !offsets,
    async run(_, approved) {
      const { offsets } = await api('post', '/topics/{topic}/truncate', { topic }, { approved });
      return `Deleted ${plural(offsets, 'record')} of ${topic}.`;
    },
  });

/** A failed lookup is left out, because a topic must be deletable while its partitions are down. @param {string} topic */
async function findDependents(topic) {
  const [readers, scheduled] = await Promise.all([
    api('get', '/topics/{topic}/readers', { topic }).catch(() => undefined),
    api('get', '/topics/{topic}/schedules', { topic, limit: 1 }).catch(() => undefined),
  ]);
  return {
    readers: readers?.readers ?? [],
    feeders: readers?.writers.filter(({ kind }) => kind === 'route') ?? [],
    letterOwners: readers?.writers.filter(({ kind }) => kind === 'queue') ?? [],
    halfMessages: !!readers?.retention_holds.some(({ kind }) => kind === 'half_message'),
    scheduled: scheduled?.total ?? 0,
    complete: readers?.unavailable_brokers.length === 0 && scheduled?.unavailable_partitions.length === 0,
  };
}

const LOSSES = { queue: 'Queue ', route: 'Route ', group: 'The committed offsets of group ' };

/** @param {Api['Topic']} topic @param {Awaited<ReturnType<typeof findDependents>>} dependents */
function lossesView(topic, { readers, feeders, letterOwners, halfMessages, scheduled, complete }) {
  if (feeders.length) {
    return notice('bad', 'The topic cannot be deleted while routes write to it. Change or delete them first:', [
      html`<ul class="list">${feeders.map((route) => html`<li>${readerLink(route)}</li>`)}</ul>`,
    ]);
  }
  const losses = [
    topic.records == null ? 'All records' : `${plural(topic.records, 'record')} (${bytes(topic.bytes)})`,
    ...readers.map((reader) => [
      LOSSES[reader.kind],
      readerLink(reader),
      reader.backlog > 0 && `, with a backlog of ${count(reader.backlog)}`,
    ]),
    ...letterOwners.map((queue) => [
      'The dead letters of queue ',
      readerLink(queue),
      ', which can then not be redriven',
    ]),
    scheduled > 0 && `Schedules and delayed records: ${count(scheduled)}`,
    halfMessages && 'Undecided half messages',
  ];
  return notice('warn', 'This also deletes:', [
    html`<ul class="list">${losses.filter(Boolean).map((loss) => html`<li>${loss}</li>`)}</ul>`,
    paragraph(!complete && 'Not all queues, routes, groups and schedules could be listed, so there may be more.'),
  ]);
}

/** @param {Api['Topic']} topic */
export const deleteTopic = (topic) =>
  openAction({
    title: `Delete topic ${topic.name}`,
    about:
      'This cannot be undone. The dead-letter topics of its queues and routes are kept. To keep the topic, delete its records instead.',
    destructive: true,
    confirm: topic.name,
    command: () => cli('gq-admin delete-topic', [topic.name]),
    plan: () => findDependents(topic.name),
    review: (dependents) => lossesView(topic, dependents),
    isEmpty: ({ feeders }) => feeders.length > 0,
    async run() {
      await api('delete', '/topics/{topic}', { topic: topic.name, expected_id: topic.id });
      navigate(['topics']);
      return `Deleted topic ${topic.name}.`;
    },
  });
