import { api } from '../../lib/api.js';
import { cli, piped } from '../../lib/cli.js';
import { navigate } from '../../lib/router.js';
import { openAction } from '../../ui/action.js';
import { optional } from '../../ui/field.js';

/** @satisfies {Record<string, import('../../ui/field.js').Field>} */
const FIELDS = {
  id: { label: 'ID', placeholder: 'Random', half: true },
  type: { label: 'Type', half: true },
  payload: { label: 'Payload', type: 'textarea' },
  key: { label: 'Key', placeholder: 'Same as the ID', half: true },
  batch: { label: 'Batch', half: true },
  delay: { label: 'Delay in seconds', type: 'number', half: true },
  runAt: { label: 'Or run at', type: 'datetime-local', half: true },
  more: {
    label: 'Further options',
    choices: [
      ['', 'Defaults'],
      ['on', 'Set priority, limits, tags and headers'],
    ],
  },
  priority: { label: 'Priority', type: 'number', placeholder: '0 to 9', when: ['more', 'on'], half: true },
  attempts: { label: 'Maximum attempts', type: 'number', when: ['more', 'on'], half: true },
  timeout: { label: 'Timeout in seconds', type: 'number', when: ['more', 'on'], half: true },
  tags: { label: 'Tags', placeholder: 'Such as gpu, eu', when: ['more', 'on'], half: true },
  encoding: {
    label: 'Encoding of the payload',
    choices: [
      ['', 'Text'],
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
const milliseconds = (seconds) => Number(seconds) * 1000;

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
  [values.encoding ? 'payload_base64' : 'payload']: values.payload || undefined,
  batch: values.batch || undefined,
  priority: optional(values.priority, Number),
  max_attempts: optional(values.attempts, Number),
  timeout_ms: optional(values.timeout, milliseconds),
  delay_ms: optional(values.delay, milliseconds),
  run_at_ms: optional(values.runAt, Date.parse),
  tags: optional(values.tags, (text) => text.split(/[\s,]+/).filter(Boolean)),
  headers: optional(values.headers, parseHeaders),
  replace: optional(values.replace, Boolean),
});

/** @param {string} queue */
export const enqueueJob = (queue) =>
  openAction({
    title: `Enqueue in ${queue}`,
    about: 'A job is identified by its key and ID, so enqueuing it twice has no effect if you give it an ID.',
    fields: FIELDS,
    command: (values) => piped(JSON.stringify(newJob(values)), cli('gq jobs enqueue', [], { queue })),
    async run(values) {
      const { id, created } = await api('post', '/queues/{queue}/jobs', { queue }, newJob(values));
      if (!created)
        throw new Error(`The queue already has a job with this key and the id ${id}. Nothing was enqueued.`);
      navigate(['jobs', queue, id], { key: values.key || id });
      return `Enqueued job ${id}.`;
    },
  });
