import { ApiError } from '../../lib/api.js';
import { bytes, count, duration, NONE, words } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { actionButton } from '../../ui/action.js';
import { ago, badge, code, highlight, link } from '../../ui/inline.js';
import { columns, facts, Heading, panel, stats } from '../../ui/layout.js';
import { empty, failure, loaded } from '../../ui/states.js';
import { table } from '../../ui/table.js';
import { drainNotice } from '../moves/list.js';
import { drain, removeBroker } from '../moves/scaling-actions.js';
import { brokerBadges, timeUntilFull } from './brokers.js';
import { BrokerSettings } from './settings.js';

const PEER_TONES = /** @type {const} */ ({ ALIVE: 'good', STALLED: 'warn', DEAD: 'bad', UNKNOWN: 'neutral' });

/** @param {Api['Peer'][]} rows */
const peers = (rows) =>
  table({
    label: 'Peers',
    rows,
    columns: [
      ['Peer', ({ broker }) => link(`Broker ${broker}`, ['brokers', broker])],
      ['State', ({ state }) => badge(words(state), PEER_TONES[state])],
      ['Last contact', ({ silent_ms }) => (silent_ms < 0 ? 'Never' : `${duration(silent_ms)} ago`), 'number'],
      ['Failures', ({ deaths }) => highlight(deaths, 'warn'), 'number'],
    ],
    empty: empty('brokers', 'No peers', 'This broker shares no partitions with another broker.'),
  });

/** @param {string} id */
export function brokerScreen(id) {
  const resource = useApi('/brokers/{broker}', { broker: Number(id) });
  const broker = resource.data;
  const member = useApi('/scaling', {}).data?.brokers.find((other) => other.broker === Number(id));
  return [
    Heading({
      title: `Broker ${id}`,
      parents: [link('Brokers', ['brokers'])],
      status: broker && brokerBadges(broker),
      actions: member && [
        member.state === 'active' && actionButton('Drain', () => drain(member.broker)),
        actionButton('Remove', () => removeBroker(member.broker), { kind: 'danger' }),
      ],
    }),
    drainNotice(member),
    loaded(resource, ({ status, error, leaders, replicas, version, rack, listeners }) => [
      error && failure(new ApiError(error)),
      stats([
        ['Leaders', count(leaders)],
        ['Replicas', link(count(replicas), ['partitions'], { broker: id })],
        ['Stored', bytes(status?.stored_bytes)],
        ['Free disk', bytes(status?.disk_free_bytes)],
        ['Full in', status ? timeUntilFull(status) : NONE],
      ]),
      columns(
        panel(
          'Details',
          facts({
            Version: version || NONE,
            Rack: rack || NONE,
            Started: ago(status?.started_ms),
            'Last scrub': ago(status?.last_scrub_ms),
            ...Object.fromEntries(
              Object.entries(listeners).map(([name, address]) => [`Listener ${name}`, code(address)]),
            ),
          }),
        ),
        status && panel('Peers', peers(status.peers)),
      ),
      status && BrokerSettings({ broker: id }),
    ]),
  ];
}
