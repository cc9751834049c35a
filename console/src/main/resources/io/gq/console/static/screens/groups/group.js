import { count, duration } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { actionButton } from '../../ui/action.js';
import { Flow } from '../../ui/flow.js';
import { badge, code, link, meter } from '../../ui/inline.js';
import { Heading, panel, stats } from '../../ui/layout.js';
import { empty, loaded } from '../../ui/states.js';
import { table } from '../../ui/table.js';
import { deleteGroup, resetOffsets, undoPlans, undoReset } from './actions.js';
import { membersBadge } from './list.js';

/** @param {Api['GroupOffset'][]} rows */
function offsetTable(rows) {
  const worst = rows.reduce((max, { lag = 0 }) => Math.max(max, lag), 0);
  return table({
    label: 'Offsets',
    rows,
    columns: [
      [
        'Partition',
        ({ topic, partition, committed }) =>
          link(`${topic}/${partition}`, ['topics', topic], { partition, from: 'offset', offset: committed }),
        'name',
      ],
      ['Member', ({ member }) => code(member), 'name'],
      ['Lag', ({ lag }) => meter((lag ?? 0) / worst, count(lag))],
      ['Time lag', ({ lag_ms }) => duration(lag_ms), 'number'],
      ['Committed', ({ committed }) => count(committed), 'number'],
      ['End offset', ({ end_offset }) => count(end_offset), 'number'],
    ],
    empty: empty('groups', 'No offsets', 'The group has not committed an offset yet.'),
  });
}

/** @param {Api['Member'][]} rows */
const memberTable = (rows) =>
  table({
    label: 'Members',
    rows,
    columns: [
      ['Member', ({ id }) => code(id), 'name'],
      ['Client', ({ client_id }) => client_id, 'name'],
      ['Instance', ({ instance }) => code(instance), 'name'],
      ['Host', ({ host }) => code(host.replace(/^\//, ''))],
      ['Topics', ({ topics }) => topics.join(', '), 'wrap'],
      ['Partitions', ({ partitions }) => count(partitions), 'number'],
    ],
    empty: empty('groups', 'No members', 'The next consumer that joins resumes from the committed offsets.'),
  });

/** @param {string} name */
export function groupScreen(name) {
  const resource = useApi('/groups/{group}', { group: name });
  const { data } = resource;
  const disabledBecause = !!data?.members.length && 'Stop the consumers to reset the offsets or delete the group.';
  return [
    Heading({
      title: name,
      parents: [link('Consumer groups', ['groups'])],
      status: data && [membersBadge(data.members.length), data.rebalancing > 0 && badge('Rebalancing', 'warn')],
      about: disabledBecause,
      actions: data && [
        undoPlans.value.has(name) && actionButton('Undo reset', () => undoReset(name), { disabledBecause }),
        actionButton('Reset offsets', () => resetOffsets(data), { disabledBecause }),
        actionButton('Delete group', () => deleteGroup(data), { kind: 'danger', disabledBecause }),
      ],
    }),
    loaded(resource, (group) => [
      stats([
        ['Lag', count(group.lag)],
        ['Time lag', duration(group.lag_ms)],
        ['Partitions', count(group.offsets.length)],
        ['Epoch', count(group.epoch)],
      ]),
      group.offsets.some(({ committed = -1 }) => committed >= 0) && Flow({ kind: 'group', name }),
      panel('Offsets', offsetTable(group.offsets)),
      panel('Members', memberTable(group.members)),
    ]),
  ];
}
