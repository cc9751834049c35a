import { api } from '../../lib/api.js';
import { cli, piped } from '../../lib/cli.js';
import { navigate } from '../../lib/router.js';
import { actionButton, openAction } from '../../ui/action.js';
import { optional } from '../../ui/field.js';
import { isUnfinished } from './states.js';

const CHANGES = {
  cancel: {
    verb: 'Cancel',
    outcome: 'was cancelled',
    about: 'A waiting job will not start. A running job is interrupted within a third of the lease.',
  },
  retry: {
    verb: 'Retry',
    outcome: 'is back in the queue',
    about: 'Returns the job to the queue with its attempts reset.',
  },
  'run-now': { verb: 'Run', outcome: 'is ready to run', about: 'Ends the delay or retry backoff of the job.' },
};

/** The actions that fit the state of a job. @param {string} queue @param {Api['Job']} job */
export function jobButtons(queue, { id, key, state }) {
  /** @param {keyof typeof CHANGES} change */
  const open = (change) => () =>
    openAction({
      title: `${CHANGES[change].verb} job ${id}`,
      about: CHANGES[change].about,
      destructive: change === 'cancel',
      command: () => cli(`gq jobs ${change}`, [id], { queue, key }),
      async run() {
        await api('post', `/queues/{queue}/jobs/{job}/${change}`, { queue, job: id, key });
        return `Job ${id} ${CHANGES[change].outcome}.`;
      },
    });
  return [
    state === 'scheduled' && actionButton('Run now', open('run-now')),
    state === 'dead' && actionButton('Retry', open('retry')),
    isUnfinished(state) && actionButton('Cancel', open('cancel'), { kind: 'danger' }),
  ];
}

/** @param {Record<'id' | 'type' | 'key' | 'payload' | 'priority' | 'delay', string>} values */
const newJob = ({ id, type, key, payload, priority, delay }) => ({
  id,
  type: type || undefined,
  key: key || undefined,
  payload,
  priority: optional(priority, Number),
  delay_ms: optional(delay, (seconds) => Number(seconds) * 1000),
});

/** @param {string} queue */
export const enqueueJob = (queue) =>
  openAction({
    title: `Enqueue in ${queue}`,
    about: 'A job is identified by its key and id, so enqueuing it twice has no effect.',
    fields: {
      id: { label: 'ID', required: true },
      type: { label: 'Type', half: true },
      key: { label: 'Key', placeholder: 'Same as the ID', half: true },
      payload: { label: 'Payload', type: 'textarea' },
      priority: { label: 'Priority', type: 'number', placeholder: '0 to 9', half: true },
      delay: { label: 'Delay in seconds', type: 'number', half: true },
    },
    command: (values) => piped(JSON.stringify(newJob(values)), cli('gq jobs enqueue', [], { queue })),
    async run(values) {
      const { id, created } = await api('post', '/queues/{queue}/jobs', { queue }, newJob(values));
      if (!created)
        throw new Error(`The queue already has a job with this key and the id ${id}. Nothing was enqueued.`);
      navigate(['jobs', queue, id], { key: values.key || id });
      return `Enqueued job ${id}.`;
    },
  });
