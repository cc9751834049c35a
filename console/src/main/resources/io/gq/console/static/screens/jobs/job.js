import { NONE, words } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { route } from '../../lib/router.js';
import { Copy } from '../../ui/buttons.js';
import { ago, code, link, muted } from '../../ui/inline.js';
import { card, columns, facts, Heading, panel } from '../../ui/layout.js';
import { loaded, paragraph } from '../../ui/states.js';
import { valuePanel } from '../../ui/value.js';
import { html } from '../../vendor/vendor.js';
import { jobButtons } from './actions.js';
import { jobBadge } from './states.js';

/** @param {Tone} tone @param {string} title @param {View} [detail] @param {string} [text] */
const step = (tone, title, detail, text) =>
  html`<li class=${tone}><strong>${title}</strong> ${muted(detail)}${text && paragraph(code(text))}</li>`;

/** @param {string} queue @param {Api['Job']} job */
function currentStep(queue, { state, retry_at_ms, due_ms, worker, progress, dead_letter }) {
  switch (state) {
    case 'scheduled':
      return step('warn', retry_at_ms ? 'Next retry' : 'Due', ago(retry_at_ms ?? due_ms));
    case 'pending':
      return step('neutral', 'Waiting for a worker');
    case 'in_flight':
      return step('info', 'Running', `on ${worker}`, progress);
    case 'dead':
      return step(
        'bad',
        'No further attempts',
        dead_letter && paragraph(link('Show the dead letter', ['queues', queue, 'dead-letters', dead_letter])),
      );
    default:
      return step(state === 'completed' ? 'good' : 'neutral', words(state));
  }
}

/** @param {string} queue @param {Api['Job']} job */
function timeline(queue, job) {
  const outcome = ['completed', 'cancelled'].includes(job.state) && job.history.at(-1);
  const attempts = job.history.map((attempt) => {
    const detail = [ago(attempt.ended_ms), attempt.worker && ` on ${attempt.worker}`];
    if (attempt !== outcome) return step('bad', 'Failed', detail, attempt.text);
    return job.state === 'completed'
      ? step('good', 'Completed', detail)
      : step('neutral', 'Cancelled', detail, attempt.text);
  });
  return html`<ol class="timeline padded">${attempts}${!outcome && currentStep(queue, job)}</ol>`;
}

/** @param {string} queue @param {string} id */
export function jobScreen(queue, id) {
  const resource = useApi('/queues/{queue}/jobs/{job}', { queue, job: id, key: route.value.query.key }, 2000);
  const { data } = resource;
  return [
    Heading({
      title: id,
      parents: [link('Jobs', ['jobs']), link(queue, ['jobs', queue])],
      status: data && jobBadge(data),
      actions: data && [Copy({ label: 'Copy link', text: location.href }), jobButtons(queue, data)],
    }),
    loaded(resource, (job) => [
      card(
        facts({
          Type: job.type || NONE,
          Key: code(job.key),
          Priority: job.priority,
          Attempts: job.attempts,
          Partition: job.partition,
          Offset: job.offset,
        }),
      ),
      columns(panel('Attempts', timeline(queue, job)), valuePanel('Payload', job.payload)),
      job.result &&
        valuePanel('Result', { encoding: 'utf8', data: job.result, size: job.result.length, truncated: false }),
    ]),
  ];
}
