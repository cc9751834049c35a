import { cli } from '../../lib/cli.js';
import { count, words } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { actionButton } from '../../ui/action.js';
import { link } from '../../ui/inline.js';
import { panel } from '../../ui/layout.js';
import { empty, incomplete, loaded } from '../../ui/states.js';
import { table } from '../../ui/table.js';
import { component } from '../../vendor/vendor.js';
import { createRoute } from '../routes/editor.js';

/** @param {Api['Reader'] | Api['Writer']} reader */
export const readerLink = ({ kind, name }) => link(name, [`${kind}s`, name]);

/** @param {string} topic @returns {Record<Api['RetentionHold']['kind'], [holder: View, release: string]>} */
const holders = (topic) => ({
  queue: ['Queues', 'The records are completed, dead or purged.'],
  route: ['Routes', 'The records are routed, or the route is deleted.'],
  transaction: [link('Open transactions', ['transactions']), 'They are committed or aborted.'],
  half_message: [link('Half messages', ['topics', topic], { tab: 'half' }), 'They are committed or rolled back.'],
  delayed_record: [
    link('Schedules and delayed records', ['schedules', topic]),
    'Retention reaches them, and copies them forward.',
  ],
});

/** @param {string} topic @param {Api['Reader'][]} rows */
const readerTable = (topic, rows) =>
  table({
    label: 'Readers',
    rows,
    id: ({ kind, name }) => `${kind} ${name}`,
    columns: [
      ['Reader', readerLink, 'fill'],
      ['Kind', ({ kind }) => words(kind)],
      ['Holds retention', ({ kind }) => (kind === 'group' ? 'No' : 'Yes')],
      ['Backlog', ({ backlog }) => count(backlog), 'number'],
    ],
    empty: empty(
      'groups',
      'No readers',
      'Queues, routes and groups that have committed an offset are listed here.',
      cli('gq consume', [topic], { group: 'example', 'from-beginning': true }),
    ),
  });

/** @param {Api['Writer'][]} rows */
const writerTable = (rows) =>
  table({
    label: 'Writers',
    rows,
    id: ({ kind, name }) => `${kind} ${name}`,
    columns: [
      ['Writer', readerLink, 'fill'],
      ['Kind', ({ kind }) => words(kind)],
      ['Writes', ({ dead_letters }) => (dead_letters ? 'Dead letters' : 'Copies')],
    ],
  });

/** @param {string} topic @param {Api['RetentionHold'][]} rows */
const holdTable = (topic, rows) =>
  table({
    label: 'Retention holds',
    rows,
    columns: [
      ['Held by', ({ kind }) => holders(topic)[kind][0]],
      ['Until', ({ kind }) => holders(topic)[kind][1], 'wrap'],
      ['Partitions', ({ partitions }) => count(partitions), 'number'],
      ['Records', ({ records }) => count(records), 'number'],
    ],
    empty: empty('good', 'Nothing holds back retention', 'Records expire even if a group has not read them.'),
  });

export const Readers = component(
  /** @param {{ topic: string }} props */
  ({ topic }) =>
    loaded(
      useApi('/topics/{topic}/readers', { topic }, 5000),
      ({ readers, writers, retention_holds, unavailable_brokers }) => [
        incomplete('brokers', unavailable_brokers),
        panel(
          'Readers',
          readerTable(topic, readers),
          actionButton('Create route', () => createRoute(topic)),
        ),
        writers.length > 0 && panel('Routes and queues that write here', writerTable(writers)),
        panel('Retention holds', holdTable(topic, retention_holds)),
      ],
    ),
);
