import { cli } from '../../lib/cli.js';
import { brokerChoices, brokers } from '../../lib/cluster.js';
import { bytes, capitalize, count, NONE, words } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { route } from '../../lib/router.js';
import { actionButton } from '../../ui/action.js';
import { button, command } from '../../ui/buttons.js';
import { filter, Search } from '../../ui/filters.js';
import { icon } from '../../ui/icons.js';
import { badge, link, muted, row } from '../../ui/inline.js';
import { card, Heading, toolbar } from '../../ui/layout.js';
import { openDialog } from '../../ui/overlays.js';
import { empty, notice } from '../../ui/states.js';
import { pagedTable, table } from '../../ui/table.js';
import { component, html } from '../../vendor/vendor.js';
import { moveReplicaButton } from '../moves/replica-actions.js';
import { problemsNotice } from './health.js';
import { balanceLeaders, moveLeader } from './leader-actions.js';

/** @type {Record<string, Tone>} */
const ROLE_TONES = { LEADER: 'info', FOLLOWER: 'neutral', CANDIDATE: 'warn', LEARNER: 'warn', REBUILDING: 'warn' };

/** @param {{ topic: string }} item */
const isInternal = ({ topic }) => topic.startsWith('@');

/** @param {{ topic: string, partition: number }} item @param {import('../../lib/query.js').Query} query */
export function partitionLink(item, query) {
  const name = `${item.topic}/${item.partition}`;
  return isInternal(item) ? row(name, badge('Internal')) : link(name, ['topics', item.topic], query);
}

/** @param {Api['Replica'] | undefined} replica */
function replicaCell(replica) {
  if (!replica) return muted(NONE);
  const { role, lag, error } = replica;
  return html`<div class="row" title=${error}>
    ${badge([role === 'LEADER' && icon('leader'), words(role)], ROLE_TONES[role] ?? 'bad')}
    ${!!lag && html`<small>${count(lag)} behind</small>`}
  </div>`;
}

/** @param {Api['Partition']} partition */
function explain({ topic, partition, diagnosis, replicas }) {
  openDialog(`Diagnosis of ${topic}/${partition}`, [
    notice('bad', capitalize(diagnosis)),
    table({
      label: 'Replicas',
      rows: replicas,
      columns: [
        ['Broker', ({ broker }) => broker],
        ['Role', replicaCell],
        ['Error', ({ error }) => error, 'wrap'],
      ],
    }),
    command(cli('gq-admin why-no-leader', [topic, partition])),
  ]);
}

/** Partitions by brokers, for one topic or for all. */
export const Topology = component(
  /** @param {{ topic?: string }} props */
  ({ topic }) => {
    const { q, state, broker, after } = route.value.query;
    const { data, error } = useApi('/partitions', { topic, q, state, broker, after }, 2000);
    const items = data?.items.toSorted((a, b) => Number(isInternal(a)) - Number(isInternal(b))) ?? [];
    /** @type {import('../../ui/table.js').Column<Api['Partition']>[]} */
    const replicas = brokers().map(({ id }) => [
      `Broker ${id}`,
      (item) => replicaCell(item.replicas.find((replica) => replica.broker === id)),
    ]);
    return card(
      toolbar(
        !topic && Search({ label: 'Search topics' }),
        filter('State', 'state', [
          ['', 'Any state'],
          ['leaderless', 'Without a leader'],
          ['under_replicated', 'Under-replicated'],
          ['not_preferred', 'Not on the preferred leader'],
        ]),
        filter('Broker', 'broker', [['', 'All brokers'], ...brokerChoices()]),
      ),
      pagedTable(
        { data: data && { ...data, items }, error },
        {
          label: 'Partitions',
          id: (item) => `${item.topic}/${item.partition}`,
          columns: [
            ['Partition', (item) => partitionLink(item, { partition: item.partition }), 'wrap'],
            ...replicas,
            ['Term', ({ term }) => count(term), 'number'],
            ['End offset', ({ end_offset }) => count(end_offset), 'number'],
            ['Size', (item) => bytes(item.bytes), 'number'],
            [
              'Actions',
              (item) => [
                item.healthy && moveReplicaButton(item),
                item.healthy
                  ? item.replicas.length > 1 && actionButton('Move leader', () => moveLeader(item))
                  : button(item.leader ? 'Why unavailable?' : 'Why no leader?', () => explain(item), {
                      kind: 'danger',
                    }),
              ],
              'actions',
            ],
          ],
          filtered: q || state || broker,
          empty: empty('partitions', 'No partitions yet', [
            'Partitions appear when you ',
            link('create a topic', ['topics']),
            '.',
          ]),
        },
      ),
    );
  },
);

export const partitionsScreen = () => [
  Heading({
    title: 'Partitions',
    about: 'The leader of each partition, and how far its followers are behind.',
    actions: actionButton('Balance leaders', balanceLeaders),
  }),
  problemsNotice(),
  Topology({}),
];
