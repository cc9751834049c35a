import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { bytes, plural } from '../../lib/format.js';
import { navigate } from '../../lib/router.js';
import { openAction } from '../../ui/action.js';
import { notice } from '../../ui/states.js';
import { table } from '../../ui/table.js';

/** The steps that drains, removals and rebalances share. @param {(body: Api['ScalingChange']) => Promise<Api['ScalingPlan']>} post */
const planned = (post) => ({
  plan: () => post({ dry_run: true }),
  /** @param {Api['ScalingPlan']} plan */
  review: ({ moves, brokers: rows }) => [
    notice(
      'info',
      `${plural(moves.length, 'move')}, ${bytes(moves.reduce((sum, move) => sum + move.bytes, 0))} to copy.`,
    ),
    table({
      label: 'Plan',
      rows,
      columns: [
        ['Broker', ({ broker }) => broker],
        ['Replicas', ({ before, after }) => `${before.replicas} → ${after.replicas}`, 'number'],
        ['Leaders', ({ before, after }) => `${before.leaders} → ${after.leaders}`, 'number'],
        ['Size', ({ before, after }) => `${bytes(before.bytes)} → ${bytes(after.bytes)}`, 'number'],
      ],
    }),
  ],
  /** @param {unknown} _ @param {Api['ScalingPlan']} approved */
  async run(_, approved) {
    await post({ approved });
    navigate(['moves']);
    return 'The cluster is carrying out the plan.';
  },
});

export const rebalanceCluster = () =>
  openAction({
    title: 'Rebalance the cluster',
    about: 'Evens out replicas, leaders and bytes across the brokers.',
    command: () => cli('gq-admin rebalance'),
    isEmpty: ({ moves }) => !moves.length,
    ...planned((body) => api('post', '/rebalance', {}, body)),
  });

export const stopRebalance = () =>
  openAction({
    title: 'Stop rebalancing',
    about: 'Moves that have started continue.',
    command: () => cli('gq-admin rebalance --cancel'),
    run: () => api('delete', '/rebalance', {}),
  });

/** @param {number} broker */
export const drain = (broker) =>
  openAction({
    title: `Drain broker ${broker}`,
    about: 'Moves all replicas off the broker, and places no new ones on it.',
    command: () => cli('gq-admin drain', [broker]),
    ...planned((body) => api('post', '/brokers/{broker}/drain', { broker }, body)),
  });

/** @param {number} broker */
export const undrain = (broker) =>
  openAction({
    title: `Undrain broker ${broker}`,
    about: 'The broker accepts replicas again. Moves that have started continue.',
    command: () => cli('gq-admin undrain', [broker]),
    run: () => api('delete', '/brokers/{broker}/drain', { broker }),
  });

/** @param {number} broker */
export const removeBroker = (broker) =>
  openAction({
    title: `Remove broker ${broker}`,
    about: 'Moves all replicas off the broker, and then removes it from the cluster.',
    destructive: true,
    confirm: `broker ${broker}`,
    command: () => cli('gq-admin remove-broker', [broker]),
    ...planned((body) => api('post', '/brokers/{broker}/remove', { broker }, body)),
  });
