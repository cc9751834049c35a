import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { plural, words } from '../../lib/format.js';
import { openAction } from '../../ui/action.js';
import { optional } from '../../ui/field.js';
import { code } from '../../ui/inline.js';
import { watch } from '../../ui/operations.js';
import { notice, paragraph } from '../../ui/states.js';

const CHANGES = {
  redrive: {
    verb: 'Redrive',
    noun: 'dead letter',
    destructive: false,
    about: 'Returns them to the queue with their attempts reset.',
  },
  discard: {
    verb: 'Discard',
    noun: 'dead letter',
    destructive: true,
    about: 'Permanently removes them and cancels their jobs.',
  },
  cancel: {
    verb: 'Cancel',
    noun: 'job',
    destructive: true,
    about: 'Waiting jobs will not start, and running jobs are interrupted.',
  },
  'run-now': {
    verb: 'Run',
    noun: 'scheduled job',
    destructive: false,
    about:
      'Ends their delay, retry backoff, sleep or debounce wait. Jobs that wait for a signal, children or a batch keep waiting.',
  },
  purge: {
    verb: 'Purge',
    noun: 'waiting record',
    destructive: true,
    about:
      'Permanently removes delayed jobs and all records that are pending or in backoff, including those that arrive before you confirm. The queue, its records in flight and its dead letters are kept.',
  },
};

const COMPLETION = 'Once the batch has no open job, its completion job runs, or the job that waits for it resumes.';

/** @param {keyof typeof CHANGES} change @param {string} queue @param {Api['Filter']} filter @param {string} [rate] */
function commandLine(change, queue, { ids = [], cause, key, batch, state, q }, rate) {
  if (change === 'purge') return cli('gq-admin purge-queue', [queue]);
  if (change === 'cancel' && batch && !key && !state && !q) return cli('gq jobs batch cancel', [batch], { queue });
  if (change === 'cancel' || change === 'run-now') return cli(`gq jobs ${change}`, ['ID...'], { queue, key });
  return cli(`gq dead ${change}`, [queue, ...ids], { cause, key, rate });
}

/**
 * Changes everything that matches, on all pages, after a dry run.
 * @param {keyof typeof CHANGES} change @param {string} queue @param {Api['Filter']} selection
 * @param {{ expected_id?: string, onStart?: () => void }} [options]
 */
export function bulkChange(change, queue, selection, { expected_id, onStart } = {}) {
  const { verb, noun, destructive, about } = CHANGES[change];
  const criteria = Object.entries(selection).filter(([, value]) => value);
  /** @param {Api['BulkChange']} body */
  const post = (body) => api('post', `/queues/{queue}/${change}`, { queue, expected_id }, body);
  openAction({
    title: `${verb} ${noun}s of ${queue}`,
    about: change === 'cancel' && selection.batch ? `${about} ${COMPLETION}` : about,
    destructive,
    confirm: destructive && !criteria.length ? queue : undefined,
    fields:
      change === 'redrive' && !selection.ids
        ? { rate: { label: 'Maximum per second', type: 'number', placeholder: 'Unlimited' } }
        : undefined,
    command: ({ rate }) => commandLine(change, queue, selection, rate),
    plan: async () =>
      /** @type {Api['BulkPlan']} */ (await post({ dry_run: true, filter: criteria.length ? selection : undefined })),
    isEmpty: (plan) => !plan.count,
    review: (plan) =>
      notice(
        destructive ? 'warn' : 'info',
        `This affects ${plural(plan.count, noun)}.`,
        criteria.map(([name, value]) => paragraph([name === 'q' ? 'Search' : words(name), ': ', code(String(value))])),
      ),
    async run({ rate = '' }, approved) {
      watch(/** @type {Api['Operation']} */ (await post({ approved, rate: optional(rate, Number) })));
      onStart?.();
    },
  });
}
