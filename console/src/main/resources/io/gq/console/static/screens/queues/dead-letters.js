import { errorLine } from '../../lib/failure.js';
import { dateTime } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { navigate, route } from '../../lib/router.js';
import { actionButton } from '../../ui/action.js';
import { causeView } from '../../ui/cause.js';
import { Search } from '../../ui/filters.js';
import { ago, code, link, row } from '../../ui/inline.js';
import { card, facts, Heading, panel, toolbar } from '../../ui/layout.js';
import { empty, loaded, notice } from '../../ui/states.js';
import { pagedTable } from '../../ui/table.js';
import { snippet } from '../../ui/value.js';
import { component, html } from '../../vendor/vendor.js';
import { recordPanels } from '../records/record.js';
import { bulkChange } from './bulk.js';

export const DeadLetters = component(
  /** @param {{ queue: string }} props */
  ({ queue }) => {
    const { cause, key, after } = route.value.query;
    const scope = cause || key ? 'matching' : 'all';
    return card(
      toolbar(
        Search({ label: 'Search causes', param: 'cause' }),
        Search({ label: 'Exact key', param: 'key' }),
        row(
          actionButton(`Redrive ${scope}`, () => bulkChange('redrive', queue, { cause, key })),
          actionButton(`Discard ${scope}`, () => bulkChange('discard', queue, { cause, key }), { kind: 'danger' }),
        ),
      ),
      pagedTable(useApi('/queues/{queue}/dead-letters', { queue, cause, key, after }, 5000), {
        label: 'Dead letters',
        id: ({ id }) => id,
        columns: [
          ['ID', ({ id }) => link(id, ['queues', queue, 'dead-letters', id])],
          ['Key', ({ record }) => snippet(record.key), 'name'],
          ['Last failure', (letter) => code(errorLine(letter.cause)), 'fill'],
          ['Attempts', ({ attempts }) => attempts, 'number'],
          ['Time', ({ record }) => ago(record.timestamp_ms), 'number'],
          [
            'Actions',
            ({ id, queue_id }) =>
              actionButton('Redrive', () => bulkChange('redrive', queue, { ids: [id] }, { expected_id: queue_id })),
            'actions',
          ],
        ],
        filtered: cause || key,
        empty: empty(
          'good',
          'No dead letters',
          'Records that use up their attempts, expire or are rejected appear here.',
        ),
      }),
    );
  },
);

/** @param {string} queue @param {string} id */
export function deadLetterScreen(queue, id) {
  const resource = useApi('/queues/{queue}/dead-letters/{letter}', { queue, letter: id }, 0);
  const options = { expected_id: resource.data?.queue_id, onStart: () => navigate(['queues', queue], { tab: 'dead' }) };
  return [
    Heading({
      title: `Dead letter ${id}`,
      parents: [link('Queues', ['queues']), link(queue, ['queues', queue], { tab: 'dead' })],
      actions: resource.data && [
        actionButton('Discard', () => bulkChange('discard', queue, { ids: [id] }, options), { kind: 'danger' }),
        actionButton('Redrive', () => bulkChange('redrive', queue, { ids: [id] }, options), { kind: 'primary' }),
      ],
    }),
    loaded(resource, ({ record, job_id, attempts, cause, history }) => [
      notice('warn', 'Last failure', causeView(cause, !history)),
      card(
        facts({
          Key: snippet(record.key),
          Time: dateTime(record.timestamp_ms),
          Attempts: attempts,
          Partition: record.partition,
          Offset: record.offset,
          ...(job_id && { Job: link(job_id, ['jobs', queue, job_id], { key: record.key?.data }) }),
        }),
      ),
      history && panel('Failed attempts', html`<pre class="padded" tabindex="0">${history}</pre>`),
      recordPanels(record),
    ]),
  ];
}
