import { count, words } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { route } from '../../lib/router.js';
import { actionButton } from '../../ui/action.js';
import { Search } from '../../ui/filters.js';
import { badge, code, link, row } from '../../ui/inline.js';
import { card, Heading, tabs, toolbar } from '../../ui/layout.js';
import { empty } from '../../ui/states.js';
import { pagedTable } from '../../ui/table.js';
import { component } from '../../vendor/vendor.js';
import { denied } from '../security/denied.js';
import {
  argumentLines,
  createBinding,
  createExchange,
  deleteBinding,
  deleteExchange,
  deleteTemporaryQueue,
} from './actions.js';

/** @param {string} exchange */
const bindingsLink = (exchange) => link(exchange, ['exchanges'], { tab: 'bindings', exchange });

/** @template {string} K @param {{ [N in K]?: boolean }} item @param {K[]} names */
const flags = (item, names) => row(names.filter((name) => item[name]).map((name) => badge(words(name))));

const Exchanges = component(() => {
  const { q, after } = route.value.query;
  return card(
    toolbar(Search({ label: 'Search exchanges' })),
    pagedTable(useApi('/exchanges', { q, after }), {
      label: 'Exchanges',
      id: ({ name }) => name,
      columns: [
        ['Exchange', ({ name }) => bindingsLink(name), 'name'],
        ['Type', ({ type }) => type],
        ['Properties', (item) => flags(item, ['durable', 'auto_delete', 'internal', 'delayed']), 'fill'],
        ['Alternate', ({ alternate }) => (alternate ? bindingsLink(alternate) : code('')), 'name'],
        ['Actions', (item) => actionButton('Delete', () => deleteExchange(item), { kind: 'danger' }), 'actions'],
      ],
      filtered: q,
      empty: empty(
        'exchanges',
        'No exchanges',
        'AMQP clients declare them, or you create one.',
        'gq-admin create-exchange events --type topic',
      ),
    }),
  );
});

const Bindings = component(() => {
  const { q, exchange, queue, after } = route.value.query;
  return card(
    toolbar(
      Search({ label: 'Search bindings' }),
      Search({ label: 'Of the exchange', param: 'exchange' }),
      Search({ label: 'Of the queue', param: 'queue' }),
    ),
    pagedTable(useApi('/bindings', { q, exchange, queue, after }), {
      label: 'Bindings',
      id: (binding) => JSON.stringify(binding),
      columns: [
        ['Source', ({ source }) => bindingsLink(source), 'name'],
        ['Routing key', ({ routing_key }) => code(routing_key ?? '')],
        ['Destination', (item) => item.queue ?? bindingsLink(item.exchange ?? ''), 'name'],
        ['Kind', (item) => (item.queue ? 'Queue' : 'Exchange')],
        ['Arguments', (item) => code(argumentLines(item).join(', ')), 'fill'],
        ['Actions', (item) => actionButton('Delete', () => deleteBinding(item), { kind: 'danger' }), 'actions'],
      ],
      filtered: q || exchange || queue,
      empty: empty('exchanges', 'No bindings', 'A binding passes the messages of an exchange on to a queue.'),
    }),
  );
});

const TemporaryQueues = component(() => {
  const queues = useApi('/temporary-queues', { after: route.value.query.after });
  return (
    denied(queues, 'the permission to describe the cluster') ||
    card(
      pagedTable(queues, {
        label: 'Temporary queues',
        id: ({ name }) => name,
        columns: [
          ['Queue', ({ name }) => link(name, ['exchanges'], { tab: 'bindings', queue: name }), 'name'],
          ['Properties', (item) => flags(item, ['exclusive', 'auto_delete']), 'fill'],
          ['Broker', ({ broker }) => String(broker), 'number'],
          ['Messages', ({ messages }) => count(messages), 'number'],
          ['Consumers', ({ consumers }) => count(consumers), 'number'],
          [
            'Actions',
            (item) => actionButton('Delete', () => deleteTemporaryQueue(item), { kind: 'danger' }),
            'actions',
          ],
        ],
        empty: empty(
          'queues',
          'No temporary queues',
          'Exclusive and auto-delete queues appear here while their clients run.',
        ),
      }),
    )
  );
});

export function exchangesScreen() {
  const { tab, exchange } = route.value.query;
  return [
    Heading({
      title: 'Exchanges',
      about: 'Exchanges route the messages of AMQP clients to queues.',
      actions: [
        actionButton('Create binding', () => createBinding(exchange)),
        actionButton('Create exchange', () => createExchange(), { kind: 'primary', icon: 'plus' }),
      ],
    }),
    tabs('tab', [
      ['', 'Exchanges'],
      ['bindings', 'Bindings'],
      ['temporary', 'Temporary queues'],
    ]),
    tab === 'bindings' ? Bindings() : tab === 'temporary' ? TemporaryQueues() : Exchanges(),
  ];
}
