import { dateTime, exactDuration, NONE, words } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { route } from '../../lib/router.js';
import { Copy } from '../../ui/buttons.js';
import { causeView } from '../../ui/cause.js';
import { ago, code, link, muted } from '../../ui/inline.js';
import { card, columns, facts, Heading, panel } from '../../ui/layout.js';
import { loaded, notice, paragraph } from '../../ui/states.js';
import { textBytes, valuePanel } from '../../ui/value.js';
import { html } from '../../vendor/vendor.js';
import { jobButtons } from './actions.js';
import { batchLink } from './links.js';
import { signalButton } from './signal.js';
import { isRetry, jobBadge, jobDuration } from './states.js';
import { Steps } from './steps.js';
import { Unmatched } from './unmatched.js';
import { waitNotice, waitSummary } from './waits.js';

/** @param {Tone} tone @param {string} title @param {View} [detail] @param {View} [content] */
const entry = (tone, title, detail, content) =>
  html`<li class=${tone}><strong>${title}</strong> ${muted(detail)}${content}</li>`;

/** @param {string} queue @param {Api['Job']} job */
function currentEntry(queue, job) {
  const { state, retry_at_ms, due_ms, after_batch, waiting_for, worker, progress, dead_letter } = job;
  switch (state) {
    case 'scheduled':
      if (after_batch) return entry('warn', 'Waiting for the end of batch', batchLink(queue, after_batch));
      if (waiting_for) return entry('warn', 'Suspended', null, paragraph(waitSummary(queue, waiting_for)));
      return entry('warn', isRetry(job) ? 'Next retry' : 'Due', ago(retry_at_ms ?? due_ms));
    case 'pending':
      return entry('neutral', 'Waiting for a worker');
    case 'in_flight':
      return entry('info', 'Running', `on ${worker}`, progress && paragraph(code(progress)));
    case 'dead':
      return entry(
        'bad',
        'No further attempts',
        dead_letter && paragraph(link('Show the dead letter', ['queues', queue, 'dead-letters', dead_letter])),
      );
    default:
      return entry(state === 'completed' ? 'good' : 'neutral', words(state));
  }
}

/** @param {string} queue @param {Api['Job']} job */
function timeline(queue, job) {
  const outcome = ['completed', 'cancelled'].includes(job.state) && job.history.at(-1);
  const lastFailure = job.history.at(outcome ? -2 : -1);
  const attempts = job.history.map((attempt) => {
    const detail = [ago(attempt.ended_ms), attempt.worker && ` on ${attempt.worker}`];
    if (attempt !== outcome)
      return entry('bad', 'Failed', detail, attempt.text && causeView(attempt.text, attempt === lastFailure));
    return job.state === 'completed'
      ? entry('good', 'Completed', detail)
      : entry('neutral', 'Cancelled', detail, attempt.text && causeView(attempt.text));
  });
  return html`<ol class="timeline padded">${attempts}${!outcome && currentEntry(queue, job)}</ol>`;
}

/** @param {number | undefined} ms */
const time = (ms) => (ms ? dateTime(ms) : NONE);

/** @param {Api['Job']} job */
function resultView({ result, result_dropped, result_dropped_reason = 'it is larger than 64 KB' }) {
  if (result_dropped) {
    const advice = 'The job has completed and does not run again.';
    return notice('warn', `The result was not stored: ${result_dropped_reason}`, paragraph(advice));
  }
  return result && valuePanel('Result', textBytes(result));
}

/** The job's own options, which are known as long as its payload is stored. @param {Api['Job']} job */
const options = ({ payload, payload_format, tags, timeout_ms, max_attempts, backoff_ms, ttl_ms }) =>
  payload
    ? {
        Tags: tags?.join(', ') ?? NONE,
        Timeout: timeout_ms ? exactDuration(timeout_ms) : "The worker's",
        'Attempt limit': max_attempts ?? "The queue's",
        Backoff: backoff_ms?.map((ms) => exactDuration(ms)).join(', ') ?? "The queue's",
        Expiry: ttl_ms ? exactDuration(ttl_ms) : NONE,
        'Payload format': payload_format ?? NONE,
      }
    : {};

/** @param {Api['Job']} job */
const debouncing = ({ debounce_ms, debounce_max_ms }) =>
  debounce_ms != null && {
    Debounce: exactDuration(debounce_ms),
    'Debounce limit': debounce_max_ms == null ? NONE : exactDuration(debounce_max_ms),
  };

/** @param {string} queue @param {string} id */
export function jobScreen(queue, id) {
  const resource = useApi('/queues/{queue}/jobs/{job}', { queue, job: id, key: route.value.query.key }, 2000);
  const { data } = resource;
  return [
    Heading({
      title: id,
      parents: [link('Jobs', ['jobs']), link(queue, ['jobs', queue])],
      status: data && jobBadge(data),
      actions: data && [
        Copy({ label: 'Copy link', text: location.href }),
        signalButton(queue, data, data.waiting_for?.kind === 'signal' ? 'primary' : undefined),
        jobButtons(queue, data),
      ],
    }),
    loaded(resource, (job) => [
      job.state === 'pending' && Unmatched({ queue, job }),
      waitNotice(queue, job),
      card(
        facts({
          Type: job.type || NONE,
          Key: code(job.key),
          Batch: batchLink(queue, job.batch),
          Priority: job.priority,
          Attempts: job.attempts,
          'Partition and offset': `${job.partition}-${job.offset}`,
          Enqueued: time(job.enqueued_ms),
          Started: time(job.started_ms),
          Ended: time(job.ended_ms),
          Duration: jobDuration(job),
          ...options(job),
          ...debouncing(job),
        }),
      ),
      job.steps && Steps({ queue, job }),
      panel('Attempts', timeline(queue, job)),
      columns(valuePanel('Payload', job.payload), resultView(job)),
    ]),
  ];
}
