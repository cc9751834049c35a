import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { actionButton, openAction } from '../../ui/action.js';
import { isUnfinished } from './states.js';
import { waitsForTime } from './waits.js';

const CHANGES = {
  cancel: {
    verb: 'Cancel',
    outcome: 'was cancelled',
    about: 'A waiting job will not start. A running job is interrupted within a third of the lease.',
  },
  retry: {
    verb: 'Retry',
    outcome: 'is back in the queue',
    about: 'Returns the job to the queue with its attempts reset. It keeps its stored steps.',
  },
  'run-now': {
    verb: 'Run',
    outcome: 'is pending',
    about: 'Ends the delay, retry backoff, sleep or debounce wait of the job.',
  },
};

/** The actions that fit the state of a job. @param {string} queue @param {Api['Job']} job */
export function jobButtons(queue, job) {
  const { id, queue_id: expected_id, key, state } = job;
  /** @param {keyof typeof CHANGES} change */
  const open = (change) => () =>
    openAction({
      title: `${CHANGES[change].verb} job ${id}`,
      about: CHANGES[change].about,
      destructive: change === 'cancel',
      command: () => cli(`gq jobs ${change}`, [id], { queue, key }),
      async run() {
        await api('post', `/queues/{queue}/jobs/{job}/${change}`, { queue, job: id, key, expected_id });
        return `Job ${id} ${CHANGES[change].outcome}.`;
      },
    });
  return [
    waitsForTime(job) && actionButton('Run now', open('run-now')),
    state === 'dead' && actionButton('Retry', open('retry')),
    isUnfinished(state) && actionButton('Cancel', open('cancel'), { kind: 'danger' }),
  ];
}
