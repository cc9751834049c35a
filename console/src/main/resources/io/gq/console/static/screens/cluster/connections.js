import { cli } from '../../lib/cli.js';
import { NONE } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { route, withQuery } from '../../lib/router.js';
import { linkButton } from '../../ui/buttons.js';
import { Search } from '../../ui/filters.js';
import { ago, badge, code, link, muted, row } from '../../ui/inline.js';
import { card, Heading, toolbar } from '../../ui/layout.js';
import { empty, incomplete } from '../../ui/states.js';
import { pagedTable } from '../../ui/table.js';
import { denied, NEEDS_ALTER } from '../security/denied.js';
import { principalLink } from '../security/links.js';

const PROTOCOLS = { grpc: 'gRPC', kafka: 'Kafka', amqp: 'AMQP', http: 'HTTP' };

/** @param {Api['Connection']} connection */
const endpoint = ({ address, port }) => `${address.includes(':') ? `[${address}]` : address}:${port}`;

/** @type {import('../../ui/table.js').Column<Api['Connection']>[]} */
const COLUMNS = [
  ['Address', (connection) => code(endpoint(connection))],
  ['User', ({ principal }) => principalLink(principal), 'name'],
  ['Protocol', ({ protocol, encrypted }) => row(PROTOCOLS[protocol], encrypted && badge('TLS', 'good'))],
  ['Client', ({ client }) => client || muted(NONE), 'fill'],
  [
    'Produces to',
    ({ produces_to: topics }) =>
      topics.length ? topics.map((topic, i) => [i > 0 && ', ', link(topic, ['topics', topic])]) : muted(NONE),
    'wrap',
  ],
  ['Broker', ({ broker }) => link(`Broker ${broker}`, ['brokers', broker])],
  ['Opened', ({ opened_ms }) => ago(opened_ms), 'number'],
];

export function connectionsScreen() {
  const { q, topic, after } = route.value.query;
  const connections = useApi('/connections', { q, topic, after }, 5000);
  return [
    Heading({
      title: 'Connections',
      about: topic
        ? ['The open connections that have written to ', link(topic, ['topics', topic]), ' over gRPC or Kafka.']
        : 'The clients that are connected to any broker, oldest first.',
    }),
    denied(connections, NEEDS_ALTER) ||
      card(
        toolbar(
          Search({ label: 'Search connections' }),
          topic && linkButton('Show all connections', withQuery({ topic: null })),
        ),
        incomplete('brokers', connections.data?.unavailable_brokers),
        pagedTable(connections, {
          label: 'Connections',
          id: (connection) => `${connection.broker} ${connection.listener} ${endpoint(connection)}`,
          columns: COLUMNS,
          filtered: q,
          empty: empty(
            'connections',
            topic ? 'No producers are connected' : 'No clients are connected',
            'A connection is listed while it is open.',
            cli('gq-admin list-connections', [], { topic }),
          ),
        }),
      ),
  ];
}
