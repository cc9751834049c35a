import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { count, NONE, plural } from '../../lib/format.js';
import { navigate } from '../../lib/router.js';
import { openAction } from '../../ui/action.js';
import { optional } from '../../ui/field.js';
import { badge } from '../../ui/inline.js';
import { notice } from '../../ui/states.js';
import { table } from '../../ui/table.js';
import { signal } from '../../vendor/vendor.js';

/** For each group, the plan that reverts its last reset from this tab. */
export const undoPlans = signal(/** @type {Map<string, Api['OffsetPlan']>} */ (new Map()));

/** @param {Api['OffsetChange']} change */
function effectOf({ from, to }) {
  if (from === to || from < 0 || to < 0) return NONE;
  return to < from ? badge(`Reread ${count(from - to)}`, 'info') : badge(`Skip ${count(to - from)}`, 'warn');
}

/** @param {Api['OffsetPlan']} plan */
const review = ({ changes }) =>
  table({
    label: 'Plan',
    rows: changes,
    columns: [
      ['Partition', ({ topic, partition }) => `${topic}/${partition}`, 'name'],
      ['Current', ({ from }) => (from < 0 ? NONE : count(from)), 'number'],
      ['New', ({ to }) => (to < 0 ? NONE : count(to)), 'number'],
      ['Effect', effectOf, 'number'],
    ],
    empty: notice('info', 'No offset would change.'),
  });

/** @param {Api['GroupDetails']} group */
export const resetOffsets = ({ name: group, offsets }) =>
  openAction({
    title: `Reset offsets of ${group}`,
    about:
      'Sets the position from which the group resumes. You can review the new offsets first, and undo the reset afterwards.',
    destructive: true,
    fields: {
      topic: {
        label: 'Topic',
        choices: [['', 'All topics'], ...new Set(offsets.map(({ topic }) => topic))],
        half: true,
      },
      to: {
        label: 'Reset to',
        choices: [
          ['earliest', 'The oldest record'],
          ['latest', 'The end'],
          ['timestamp', 'A time'],
          ['offset', 'An offset'],
        ],
        value: 'earliest',
        half: true,
      },
      time: { label: 'Local time', type: 'datetime-local', required: true, when: ['to', 'timestamp'] },
      offset: { label: 'Offset', type: 'number', required: true, when: ['to', 'offset'] },
    },
    command: ({ topic, to, time, offset }) =>
      cli('gq-admin reset-offsets', [group], {
        topic,
        'to-earliest': to === 'earliest',
        'to-latest': to === 'latest',
        'to-time': Date.parse(time),
        'to-offset': offset,
      }),
    async plan({ topic, to, time, offset }) {
      const target = {
        to: /** @type {Api['OffsetReset']['to']} */ (to),
        value: optional(time, Date.parse) ?? optional(offset, Number),
      };
      return (
        await api('post', '/groups/{group}/offsets', { group }, { dry_run: true, topic: topic || undefined, ...target })
      ).plan;
    },
    review,
    isEmpty: ({ changes }) => !changes.length,
    async run(_, approved) {
      const { undo } = await api('post', '/groups/{group}/offsets', { group }, { approved });
      undoPlans.value = new Map(undoPlans.value).set(group, undo);
      return `Reset ${plural(approved.changes.length, 'offset')} of ${group}.`;
    },
  });

/** @param {string} group */
export const undoReset = (group) =>
  openAction({
    title: `Restore offsets of ${group}`,
    about: 'Restores the offsets from before the reset, provided that the group has not committed since.',
    command: () => '',
    plan: async () => undoPlans.value.get(group) ?? { changes: [] },
    review,
    async run(_, approved) {
      await api('post', '/groups/{group}/offsets', { group }, { approved });
      undoPlans.value = new Map([...undoPlans.value].filter(([name]) => name !== group));
      return `Restored the offsets of ${group}.`;
    },
  });

/** @param {Api['GroupDetails']} shown */
export const deleteGroup = ({ name: group, current_id: expected_id }) =>
  openAction({
    title: `Delete group ${group}`,
    about: 'Permanently deletes the committed offsets. The topics and their records are kept.',
    destructive: true,
    confirm: group,
    command: () => cli('gq-admin delete-group', [group]),
    async run() {
      await api('delete', '/groups/{group}', { group, expected_id });
      navigate(['groups']);
      return `Deleted group ${group}.`;
    },
  });
