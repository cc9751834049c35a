import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { brokerChoices, brokers } from '../../lib/cluster.js';
import { plural } from '../../lib/format.js';
import { navigate } from '../../lib/router.js';
import { actionButton, openAction } from '../../ui/action.js';

/** Returns nothing if every broker already has a replica. @param {Api['Partition']} partition */
export function moveReplicaButton({ topic, partition, replicas, preferred_leader }) {
  const current = [...new Set([preferred_leader, ...replicas.map(({ broker }) => broker)])];
  const others = brokers().flatMap(({ id }) => (current.includes(id) ? [] : id));
  const open = () =>
    openAction({
      title: `Move replica of ${topic}/${partition}`,
      about: 'The old replica is deleted once the new one has caught up.',
      fields: {
        from: { label: 'From', choices: brokerChoices(current), value: String(current[0]), half: true },
        to: { label: 'To', choices: brokerChoices(others), value: String(others[0]), half: true },
      },
      command: (values) => cli('gq-admin move-replica', [topic], { partition, ...values }),
      async run({ from, to }) {
        // A moving partition has an extra replica, which must not become part of the target.
        const { items } = await api('get', '/moves', { q: topic, limit: 500 });
        if (items.some((move) => move.topic === topic && move.partition === partition))
          throw new Error('This partition is already moving.');
        const target = current.map((id) => (id === Number(from) ? Number(to) : id));
        await api('put', '/topics/{topic}/partitions/{partition}/replicas', { topic, partition }, { replicas: target });
        navigate(['moves']);
        return 'The move has started.';
      },
    });
  return others.length > 0 && actionButton('Move replica', open);
}

/** @param {Api['Move']} move */
export const cancelMove = ({ topic, partition, origin }) =>
  openAction({
    title: `Cancel move of ${topic}/${partition}`,
    about: `The partition returns to brokers ${origin.join(', ')}.`,
    command: () => cli('gq-admin cancel-moves', [topic], { partition }),
    async run() {
      const { items } = await api('delete', '/topics/{topic}/partitions/{partition}/move', { topic, partition });
      return items.length ? 'Cancelled the move.' : 'The move has already finished.';
    },
  });

/** @param {Api['Topic']} topic */
export const setReplicaCount = ({ name, id, replicas }) =>
  openAction({
    title: `Set replicas of ${name}`,
    about: 'With fewer than three replicas, a partition is unavailable while one of its brokers is down.',
    fields: { total: { label: 'Replicas', type: 'number', value: String(replicas), required: true } },
    command: ({ total }) => cli('gq-admin set-replicas', [name, total]),
    async run({ total }) {
      const { items } = await api(
        'put',
        '/topics/{topic}/replicas',
        { topic: name, expected_id: id },
        { count: Number(total) },
      );
      navigate(['moves']);
      return `Started ${plural(items.length, 'move')}.`;
    },
  });
