import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { brokerChoices } from '../../lib/cluster.js';
import { openAction } from '../../ui/action.js';
import { watch } from '../../ui/operations.js';
import { notice } from '../../ui/states.js';
import { table } from '../../ui/table.js';

/** @param {Api['Partition']} partition */
export function moveLeader({ topic, partition, leader, preferred_leader, replicas }) {
  const others = replicas.map(({ broker }) => broker).filter((id) => id !== leader);
  openAction({
    title: `Move leader of ${topic}/${partition}`,
    about: `Writes pause briefly. If automatic balancing is on, leadership later returns to broker ${preferred_leader}.`,
    fields: { to: { label: 'New leader', choices: brokerChoices(others), value: String(others[0]) } },
    command: ({ to }) => cli('gq-admin transfer-leader', [topic], { partition, to }),
    async run({ to }) {
      await api('post', '/topics/{topic}/partitions/{partition}/leader', { topic, partition }, { broker: Number(to) });
      return `Broker ${to} now leads ${topic}/${partition}.`;
    },
  });
}

export const balanceLeaders = () =>
  openAction({
    title: 'Balance leaders',
    about: 'Moves the leadership of each partition back to its preferred broker. No data is copied.',
    command: () => cli('gq-admin balance-leaders'),
    plan: async () => /** @type {Api['LeaderPlan']} */ (await api('post', '/leaders/balance', {}, { dry_run: true })),
    isEmpty: ({ moves }) => !moves.length,
    review: ({ moves }) =>
      table({
        label: 'Plan',
        rows: moves,
        columns: [
          ['Partition', (move) => `${move.topic}/${move.partition}`, 'name'],
          ['From', ({ from }) => `Broker ${from}`],
          ['To', ({ to }) => `Broker ${to}`],
        ],
        empty: notice('good', 'No leader needs to move.'),
      }),
    run: async (_, approved) =>
      watch(/** @type {Api['Operation']} */ (await api('post', '/leaders/balance', {}, { approved }))),
  });
