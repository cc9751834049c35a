import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { count, words } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { openAction } from '../../ui/action.js';
import { ago, badge, muted } from '../../ui/inline.js';
import { panel } from '../../ui/layout.js';
import { watch } from '../../ui/operations.js';
import { empty, loaded, notice, paragraph } from '../../ui/states.js';
import { table } from '../../ui/table.js';
import { component } from '../../vendor/vendor.js';

const TONES = /** @type {const} */ ({ running: 'info', completed: 'good', failed: 'bad', cancelled: 'warn' });

export const verify = () =>
  openAction({
    title: 'Verify data',
    about:
      'Every replica reads all its records from disk, one partition at a time, and the replicas are compared. A corrupt replica is rebuilt from its peers.',
    fields: {
      topic: { label: 'Topic', placeholder: 'All topics' },
      objects: {
        label: 'Tiered objects',
        choices: [
          ['', 'Check their presence and size'],
          ['read', 'Download and check them'],
        ],
      },
    },
    command: ({ topic, objects }) =>
      cli('gq-admin verify', topic.trim() ? [topic.trim()] : [], { 'read-objects': !!objects }),
    async run({ topic, objects }) {
      const topics = topic.trim() ? [topic.trim()] : undefined;
      return watch(await api('post', '/verify', {}, { topics, read_objects: !!objects }));
    },
  });

/** @param {Api['Upgrade']} upgrade */
const isFinal = ({ feature_level, target_level }) => feature_level >= target_level;

export const finalizeUpgrade = () =>
  openAction({
    title: 'Finalize upgrade',
    about: 'Enables the features of the new version. Every broker must be up and run that version.',
    destructive: true,
    command: () => 'gq-admin finalize-upgrade',
    plan: () => api('post', '/finalize-upgrade', {}, { dry_run: true }),
    review: (plan) =>
      isFinal(plan)
        ? notice('good', `Nothing to finalize: the cluster is at its highest feature level, ${plan.feature_level}.`)
        : notice(
            'warn',
            `The feature level rises from ${plan.feature_level} to ${plan.target_level}.`,
            paragraph('You cannot roll back to an older version afterwards.'),
          ),
    isEmpty: isFinal,
    run: async () =>
      `The cluster is at feature level ${(await api('post', '/finalize-upgrade', {}, {})).feature_level}.`,
  });

const STORE_STATES = {
  current: 'has the current marker.',
  unmarked: 'lacks the marker. If it is only not mounted, mount it instead. Evicted records that it lacks are lost.',
  older: 'is an earlier copy. Evicted records that it lacks are lost.',
  newer: 'belongs to a later state of this cluster, which can never use it again.',
};

export const adoptStore = () =>
  openAction({
    title: 'Adopt object store',
    about: 'Resumes tiering after a deliberate return to copied disks, or after the store was replaced.',
    destructive: true,
    command: () => 'gq-admin adopt-store',
    plan: () => api('post', '/adopt-store', {}, { dry_run: true }),
    review: (plan) =>
      notice(
        'warn',
        `${plan.location} ${STORE_STATES[plan.state]}`,
        paragraph('Each partition then deletes the unknown objects of its earlier Raft terms.'),
      ),
    run: async (_, plan) => `Adopted ${(await api('post', '/adopt-store', {}, { approved: plan })).location}.`,
  });

/** @param {Api['Operation']} operation */
function findingsOf({ findings, error, state }) {
  if (findings) return findings.map(paragraph);
  return error?.detail ?? muted(state === 'running' ? 'None so far' : 'None');
}

export const Verifications = component(() =>
  panel(
    'Your verifications',
    loaded(useApi('/operations', {}, 5000), ({ items }) =>
      table({
        label: 'Verifications',
        rows: items.filter(({ action }) => action === 'verify'),
        id: ({ id }) => id,
        columns: [
          ['Target', ({ target }) => target, 'name'],
          ['State', ({ state }) => badge(words(state), TONES[state])],
          ['Started', ({ started_ms }) => ago(started_ms)],
          ['Partitions', ({ done, total }) => `${count(done)} of ${count(total)}`, 'number'],
          ['Findings', findingsOf, 'wrap'],
        ],
        empty: empty(
          'doctor',
          'No recent verifications',
          'A verification checks stored data for corruption. Its result is kept until the broker restarts.',
        ),
      }),
    ),
  ),
);
