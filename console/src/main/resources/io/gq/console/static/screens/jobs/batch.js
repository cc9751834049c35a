import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { count, NONE } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { route } from '../../lib/router.js';
import { actionButton, openAction } from '../../ui/action.js';
import { ago, badge, highlight, link, muted } from '../../ui/inline.js';
import { facts, Heading, panel, stats, tabs } from '../../ui/layout.js';
import { loaded } from '../../ui/states.js';
import { html } from '../../vendor/vendor.js';
import { bulkChange } from '../queues/bulk.js';
import { jobButtons } from './actions.js';
import { jobLink } from './links.js';
import { PAYLOAD_FIELD, payloadFields } from './payload.js';
import { jobBadge, jobDuration, stateTabs } from './states.js';
import { JobTable, jobDetails } from './table.js';

/** @param {string} queue @param {string} batch */
const sealBatch = (queue, batch) =>
  openAction({
    title: `Seal batch ${batch}`,
    about: 'Enqueues the completion job, which runs once every job of the batch has ended, in any state.',
    fields: { type: { label: 'Type of the completion job' }, payload: PAYLOAD_FIELD },
    command: (job) => cli('gq jobs batch seal', [batch], { queue, ...job }),
    async run({ type, payload }) {
      const job = { type, ...payloadFields(payload) };
      const { created } = await api('post', '/queues/{queue}/batches/{batch}/seal', { queue, batch }, job);
      if (!created) throw new Error('The batch was already sealed. Its completion job is unchanged.');
      return `Sealed batch ${batch}.`;
    },
  });

/** The broker names the batch of a job's children, which needs no seal. @param {Api['Batch']} batch */
const hasParent = ({ name, completion }) => name.startsWith('children-') && !completion;

/** @param {Api['Batch']} batch */
function batchBadge(batch) {
  const { open, completion } = batch;
  if (hasParent(batch)) return open ? badge('Open', 'info') : badge('Ended');
  if (!completion) return badge('Not sealed', 'warn');
  return open ? badge('Sealed', 'info') : badge('Ended');
}

/** @param {string} queue @param {Api['Job'] | undefined} job */
function completionPanel(queue, job) {
  const content = job
    ? facts({
        Job: jobLink(queue, job),
        State: jobBadge(job),
        Type: job.type || NONE,
        Started: ago(job.started_ms),
        Duration: jobDuration(job),
        Details: jobDetails(queue, job),
      })
    : html`<p class="padded">${muted('Seal the batch to run a job once all of its jobs have ended.')}</p>`;
  return panel('Completion job', content, job && jobButtons(queue, job));
}

/** @param {string} queue @param {string} batch */
export function batchScreen(queue, batch) {
  const resource = useApi('/queues/{queue}/batches/{batch}', { queue, batch }, 2000);
  const { data } = resource;
  const { q, key, order } = route.value.query;
  return [
    Heading({
      title: `Batch ${batch}`,
      parents: [link('Jobs', ['jobs']), link(queue, ['jobs', queue])],
      about:
        data &&
        hasParent(data) &&
        'These jobs are the children of another job, which resumes once all of them have ended, in any state.',
      status: data && batchBadge(data),
      actions: data && [
        data.open > 0 &&
          actionButton('Cancel open jobs', () => bulkChange('cancel', queue, { batch }), { kind: 'danger' }),
        !data.completion &&
          !hasParent(data) &&
          actionButton('Seal', () => sealBatch(queue, batch), { kind: 'primary' }),
      ],
    }),
    loaded(resource, ({ open, completed, dead, cancelled, completion }) => [
      stats([
        ['Jobs', count(open + completed + dead + cancelled)],
        ['Open', count(open)],
        ['Completed', highlight(completed, 'good')],
        ['Dead', highlight(dead, 'bad')],
        ['Cancelled', count(cancelled)],
      ]),
      data && !hasParent(data) && completionPanel(queue, completion),
      tabs('state', stateTabs(), { q, key, order }),
      JobTable({ queue, batch }),
    ]),
  ];
}
