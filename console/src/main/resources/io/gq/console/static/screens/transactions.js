import { api } from '../lib/api.js';
import { cli } from '../lib/cli.js';
import { exactDuration, NONE, words } from '../lib/format.js';
import { useApi } from '../lib/resource.js';
import { route } from '../lib/router.js';
import { actionButton, openAction } from '../ui/action.js';
import { Search } from '../ui/filters.js';
import { ago, badge, link, muted, row } from '../ui/inline.js';
import { card, Heading, toolbar } from '../ui/layout.js';
import { empty } from '../ui/states.js';
import { pagedTable } from '../ui/table.js';

/** @param {Api['Transaction']} shown */
const abortTransaction = ({ id: transaction, current_id: expected_id }) =>
  openAction({
    title: `Abort transaction ${transaction}`,
    about: 'Discards the records and offsets of this transaction. The commit of its producer fails.',
    destructive: true,
    command: () => cli('gq-admin abort-transaction', [transaction]),
    async run() {
      const { aborted } = await api('post', '/transactions/{transaction}/abort', { transaction, expected_id });
      return aborted ? `Aborted the transaction of ${transaction}.` : `${transaction} has no open transaction.`;
    },
  });

/** @param {string} section @param {string[]} names */
const links = (section, names) =>
  names.length ? row([...new Set(names)].map((name) => link(name, [section, name]))) : muted(NONE);

/** @type {import('../ui/table.js').Column<Api['Transaction']>[]} */
const COLUMNS = [
  ['Transactional ID', ({ id }) => id, 'name'],
  ['State', ({ state }) => badge(words(state), state === 'open' ? 'info' : 'warn')],
  ['Started', ({ started_ms }) => ago(started_ms)],
  ['Timeout', ({ timeout_ms }) => exactDuration(timeout_ms), 'number'],
  [
    'Topics',
    ({ partitions }) =>
      links(
        'topics',
        partitions.map(({ topic }) => topic),
      ),
    'fill',
  ],
  ['Groups', ({ groups }) => links('groups', groups), 'name'],
  [
    'Actions',
    (shown) => shown.state === 'open' && actionButton('Abort', () => abortTransaction(shown), { kind: 'danger' }),
    'actions',
  ],
];

export function transactionsScreen() {
  const { q, after } = route.value.query;
  return [
    Heading({
      title: 'Transactions',
      about:
        'Read-committed consumers and queues wait for these transactions. Half messages are listed on the page of their topic.',
    }),
    card(
      toolbar(Search({ label: 'Search transactions' })),
      pagedTable(useApi('/transactions', { q, after }, 2000), {
        label: 'Transactions',
        id: ({ id }) => id,
        columns: COLUMNS,
        filtered: q,
        empty: empty(
          'transactions',
          'No transactions in progress',
          'A transaction is listed from its first write until it is committed or aborted.',
          'gq-admin list-transactions --all',
        ),
      }),
    ),
  ];
}
