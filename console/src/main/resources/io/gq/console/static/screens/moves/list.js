import { bytes, capitalize, NONE, plural, words } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { route } from '../../lib/router.js';
import { actionButton } from '../../ui/action.js';
import { Search } from '../../ui/filters.js';
import { ago, badge, meter } from '../../ui/inline.js';
import { card, Heading, toolbar } from '../../ui/layout.js';
import { empty, notice, paragraph } from '../../ui/states.js';
import { pagedTable } from '../../ui/table.js';
import { partitionLink } from '../cluster/partitions.js';
import { cancelMove } from './replica-actions.js';
import { rebalanceCluster, stopRebalance, undrain } from './scaling-actions.js';

const TONES = /** @type {const} */ ({ queued: 'neutral', copying: 'info', removing: 'info', blocked: 'bad' });

/** @param {Api['ScalingBroker'] | undefined} member */
export function drainNotice(member) {
  if (!member || member.state === 'active') return null;
  const { broker, state, replicas, blocked } = member;
  return notice(
    blocked ? 'warn' : 'info',
    `Broker ${broker} is ${state === 'removing' ? 'being removed' : state}: ${plural(replicas, 'replica')} left.`,
    paragraph(blocked && capitalize(blocked)),
    actionButton('Undrain', () => undrain(broker)),
  );
}

export function movesScreen() {
  const { q, after } = route.value.query;
  const scaling = useApi('/scaling', {}).data;
  return [
    Heading({
      title: 'Moves',
      about: 'Replicas that are moving between brokers. Their partitions stay available.',
      actions: actionButton('Rebalance', rebalanceCluster, { kind: 'primary' }),
    }),
    scaling?.rebalancing && notice('info', 'The cluster is rebalancing.', null, actionButton('Stop', stopRebalance)),
    scaling?.brokers.map(drainNotice),
    card(
      toolbar(Search({ label: 'Search topics' })),
      pagedTable(useApi('/moves', { q, after }, 1000), {
        label: 'Moves',
        id: ({ topic, partition }) => `${topic}/${partition}`,
        columns: [
          ['Partition', (move) => partitionLink(move, { tab: 'partitions' }), 'name'],
          ['Brokers', ({ origin, target }) => `${origin.join(', ')} → ${target.join(', ')}`],
          ['State', ({ state }) => badge(words(state), TONES[state])],
          [
            'Copied',
            ({ bytes_copied: copied, bytes_total: total }) =>
              total ? meter(copied / total, `${bytes(copied)} of ${bytes(total)}`) : NONE,
          ],
          ['Details', ({ detail }) => capitalize(detail), 'wrap'],
          ['Started', ({ started_ms }) => ago(started_ms), 'number'],
          ['Actions', (move) => actionButton('Cancel', () => cancelMove(move), { kind: 'danger' }), 'actions'],
        ],
        filtered: q,
        empty: empty(
          'moves',
          'No replicas are moving',
          'Rebalance after adding a broker, or drain a broker from its page.',
        ),
      }),
    ),
  ];
}
