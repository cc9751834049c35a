import { cli } from '../../lib/cli.js';
import { tail } from '../../lib/events.js';
import { bytes, count, dateTime, plural } from '../../lib/format.js';
import { refresh, useApi } from '../../lib/resource.js';
import { route, setQuery } from '../../lib/router.js';
import { button } from '../../ui/buttons.js';
import { filter, onValue, Search, select } from '../../ui/filters.js';
import { badge, link } from '../../ui/inline.js';
import { card, toolbar } from '../../ui/layout.js';
import { empty, notice } from '../../ui/states.js';
import { pagedTable } from '../../ui/table.js';
import { binaryFormatSelect, isBinary, snippet } from '../../ui/value.js';
import { component, html, useLayoutEffect, useState } from '../../vendor/vendor.js';

const LIVE_RECORDS_MAX = 200;

/**
 * Follows a topic from the end of a page, and returns the page with the new records on top.
 * @param {import('../../lib/query.js').Query} query @param {Api['RecordPage'] | undefined} page
 */
function useTail(query, page) {
  const [live, setLive] = useState({ page, items: page?.items ?? [], waiting: page?.waiting ?? [] });
  const [error, onError] = useState(/** @type {Error | undefined} */ (undefined));
  useLayoutEffect(() => {
    if (!page) return undefined;
    let { items } = page;
    tail.value = {
      query: { ...query, after: page.tail },
      onError,
      onRecords({ items: records, waiting }) {
        items = [...records.toReversed(), ...items].slice(0, LIVE_RECORDS_MAX);
        setLive({ page, items, waiting });
        onError(undefined);
      },
    };
    return () => {
      tail.value = null;
    };
  }, [page]);
  if (!page) return undefined;
  const { items, waiting } = live.page === page ? live : page;
  return { data: { ...page, next: undefined, items, waiting }, error };
}

/** Explains the records that the page cannot show. @param {Api['RecordPage'] | undefined} page */
function omissions(page) {
  /** @type {Map<string | undefined, number>} */
  const byTransaction = new Map();
  for (const { transaction, records } of page?.waiting ?? []) {
    byTransaction.set(transaction, (byTransaction.get(transaction) ?? 0) + records);
  }
  const undecodable = page?.undecodable_batches ?? 0;
  return [
    [...byTransaction].map(([id, records]) =>
      notice('info', [
        `${plural(records, 'record')} ${records === 1 ? 'waits' : 'wait'} behind `,
        id === undefined ? 'an open transaction' : ['transaction ', link(id, ['transactions'], { q: id })],
        '.',
      ]),
    ),
    page?.read_errors?.map(({ partition, error }) =>
      notice('warn', `Partition ${partition} cannot be read.`, html`<p>${error.detail}</p>`),
    ),
    undecodable > 0 && notice('warn', `This page skips batches that cannot be decoded: ${count(undecodable)}.`),
  ];
}

/** @param {number} length @returns {[string, string][]} */
export const partitionChoices = (length) => [
  ['', 'All partitions'],
  ...Array.from({ length }, (_, i) => /** @type {[string, string]} */ ([String(i), `Partition ${i}`])),
];

function seekControls() {
  const { from = '', offset, time } = route.value.query;
  /** @param {string} value */
  const setTime = (value) => setQuery({ time: new Date(value).getTime() });
  /** @param {string} value */
  const setFrom = (value) =>
    setQuery({ from: value, live: null, offset: null, time: value === 'time' && Date.now() - 600_000 });
  return [
    select(
      'Start',
      from,
      [
        ['', 'Newest first'],
        ['oldest', 'Oldest first'],
        ['offset', 'From offset'],
        ['time', 'From time'],
      ],
      setFrom,
    ),
    from === 'offset' &&
      html`<input type="number" min="0" aria-label="Offset" placeholder="Offset" value=${offset ?? ''}
        onInput=${onValue((value) => setQuery({ offset: value }))} />`,
    from === 'time' &&
      html`<input type="datetime-local" step="1" aria-label="Time" onInput=${onValue(setTime)}
        defaultValue=${time && dateTime(Number(time)).replace(' ', 'T')} />`,
  ];
}

export const RecordBrowser = component(
  /** @param {{ topic: Api['Topic'], jobs?: boolean }} props `jobs` is set for the topic of a job queue */
  ({ topic: { name, partitions }, jobs }) => {
    const { q, key, partition, from, offset, time, after, live } = route.value.query;
    const filters = { topic: name, q, key, partition };
    const page = useApi(
      '/topics/{topic}/records',
      { ...filters, order: from ? 'oldest' : 'newest', offset, timestamp_ms: time, after },
      0,
    );
    const followed = useTail(filters, live ? page.data : undefined);
    function toggleLive() {
      setQuery({ live: !live, from: null, offset: null, time: null });
      refresh();
    }
    const binary = (followed ?? page).data?.items.some((record) => isBinary(record.key) || isBinary(record.value));
    const searched =
      (q || key) &&
      page.data &&
      `searched ${plural(page.data.scanned_records, 'record')}, ${count(page.data.remaining)} left`;
    return card(
      toolbar(
        Search({ label: 'Search messages' }),
        Search({ label: 'Exact key', param: 'key' }),
        filter('Partition', 'partition', partitionChoices(partitions)),
        seekControls(),
        binary && binaryFormatSelect(),
        button(live ? 'Stop live tail' : 'Live tail', toggleLive, { icon: live ? 'pause' : 'play' }),
        live ? badge('Live', 'good') : button('Refresh', refresh),
      ),
      omissions((followed ?? page).data),
      pagedTable(followed ?? page, {
        label: 'Messages',
        id: (record) => `${record.partition}-${record.offset}`,
        columns: [
          [
            'Time',
            (record) =>
              link(dateTime(record.timestamp_ms), ['topics', name, 'records', record.partition, record.offset]),
          ],
          ['Partition', (record) => record.partition, 'number'],
          ['Offset', (record) => record.offset, 'number'],
          ['Key', (record) => snippet(record.key), 'name'],
          ['Value', (record) => snippet(record.value), 'fill'],
          ['Size', (record) => bytes(record.value?.size), 'number'],
        ],
        note: live ? `the live tail keeps the latest ${LIVE_RECORDS_MAX}` : searched,
        filtered: q || key || partition || offset || time,
        empty: (followed ?? page).data?.waiting.length
          ? null
          : empty(
              'topics',
              'No messages yet',
              'Send one here or from a terminal.',
              jobs
                ? `echo '{"id": "hello"}' | ${cli('gq jobs enqueue', [], { queue: name })}`
                : `echo hello | ${cli('gq produce', [name])}`,
            ),
      }),
    );
  },
);
