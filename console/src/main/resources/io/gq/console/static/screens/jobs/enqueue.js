import { api } from '../../lib/api.js';
import { cli, piped } from '../../lib/cli.js';
import { stringify } from '../../lib/json-source.js';
import { navigate } from '../../lib/router.js';
import { openAction } from '../../ui/action.js';
import { optional } from '../../ui/field.js';
import { checkPayload, PAYLOAD_FIELD, payloadFields } from './payload.js';

/** @satisfies {Record<string, import('../../ui/field.js').Field>} */
const FIELDS = {
  id: { label: 'ID', placeholder: 'Random', half: true },
  type: { label: 'Type', half: true },
  payload: PAYLOAD_FIELD,
  key: { label: 'Key', placeholder: 'Same as the ID', half: true },
  batch: { label: 'Batch', half: true },
  delay: { label: 'Delay in seconds', type: 'number', half: true },
  runAt: { label: 'Or run at', type: 'datetime-local', half: true },
  more: {
    label: 'Further options',
    choices: [
      ['', 'Defaults'],
      ['on', 'Set priority, limits, debouncing, tags and headers'],
    ],
  },
  priority: { label: 'Priority', type: 'number', placeholder: '0 to 9', when: ['more', 'on'], half: true },
  attempts: { label: 'Maximum attempts', type: 'number', when: ['more', 'on'], half: true },
  timeout: { label: 'Timeout in seconds', type: 'number', when: ['more', 'on'], half: true },
  backoff: { label: 'Backoff in seconds', placeholder: 'Such as 1, 10, 60', when: ['more', 'on'], half: true },
  ttl: { label: 'Expiry in seconds', type: 'number', when: ['more', 'on'], half: true },
  tags: { label: 'Tags', placeholder: 'Such as gpu, eu', when: ['more', 'on'], half: true },
  debounce: {
    label: 'Debounce in seconds',
    type: 'number',
    help: 'Supersedes the waiting job with the same key and type. Needs a key.',
    when: ['more', 'on'],
    half: true,
  },
  debounceMax: {
    label: 'Debounce limit in seconds',
    type: 'number',
    help: 'The longest wait, counted from the first job of the series.',
    when: ['more', 'on'],
    half: true,
  },
  encoding: {
    label: 'Encoding of the payload',
    choices: [
      ['', 'Automatic'],
      ['text', 'Text'],
      ['json', 'JSON'],
      ['base64', 'Base64'],
    ],
    when: ['more', 'on'],
    half: true,
  },
  replace: {
    label: 'A cancelled job with this ID',
    choices: [
      ['', 'Is kept'],
      ['replace', 'Is replaced'],
    ],
    when: ['more', 'on'],
    half: true,
  },
  headers: { label: 'Headers', type: 'textarea', placeholder: 'One name=value per line', when: ['more', 'on'] },
};

/** @param {string} seconds */
const milliseconds = (seconds) => Math.round(Number(seconds) * 1000);

/** @param {string} text */
const parseList = (text) => text.split(/[\s,]+/).filter(Boolean);

/** @param {string} text */
function parseHeaders(text) {
  const pairs = text
    .split('\n')
    .filter(Boolean)
    .map((line) => line.split(/=(.*)/s));
  return Object.fromEntries(pairs.map(([name = '', value = '']) => [name, value]));
}

/** @param {Record<keyof typeof FIELDS, string>} values @returns {Api['NewJob']} */
const newJob = (values) => ({
  id: values.id || undefined,
  type: values.type || undefined,
  key: values.key || undefined,
  ...payloadFields(values.payload, values.encoding),
  batch: values.batch || undefined,
  priority: optional(values.priority, Number),
  max_attempts: optional(values.attempts, Number),
  timeout_ms: optional(values.timeout, milliseconds),
  delay_ms: optional(values.delay, milliseconds),
  run_at_ms: optional(values.runAt, Date.parse),
  backoff_ms: optional(values.backoff, (text) => parseList(text).map(milliseconds)),
  ttl_ms: optional(values.ttl, milliseconds),
  debounce_ms: optional(values.debounce, milliseconds),
  debounce_max_ms: optional(values.debounceMax, milliseconds),
  tags: optional(values.tags, parseList),
  headers: optional(values.headers, parseHeaders),
  replace: optional(values.replace, Boolean),
});

/** @param {string} queue */
export const enqueueJob = (queue) =>
  openAction({
    title: `Enqueue in ${queue}`,
    about: 'A job is identified by its key and ID, so enqueuing it twice has no effect if you give it an ID.',
    fields: FIELDS,
    command: (values) => piped(`${stringify(newJob(values))}`, cli('gq jobs enqueue', [], { queue })),
    async run(values) {
      checkPayload(values.payload, values.encoding);
      const { id, created } = await api('post', '/queues/{queue}/jobs', { queue }, newJob(values));
      if (!created)
        throw new Error(`The queue already has a job with this key and the id ${id}. Nothing was enqueued.`);
      navigate(['jobs', queue, id], { key: values.key || id });
      return `Enqueued job ${id}.`;
    },
  });
