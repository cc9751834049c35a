import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { JsonSource } from '../../lib/json-source.js';
import { actionButton, openAction } from '../../ui/action.js';
import { isJson } from './payload.js';
import { isUnfinished } from './states.js';

/** Follows the rules of `gq jobs signal`. A signal is final, so a typo in an object is not sent as text. @param {string} text @param {string} format */
function signalValue(text, format) {
  if (!text) return undefined;
  if (format === 'text') return text;
  if (isJson(text)) return new JsonSource(text);
  if (format === 'json' || /^\s*[[{]/.test(text))
    throw new Error('The value is not valid JSON. Correct it, or choose the format Text.');
  return text;
}

/** @param {string} queue @param {Api['Job']} job */
const sendSignal = (queue, { id, queue_id: expected_id, key, waiting_for }) =>
  openAction({
    title: `Signal job ${id}`,
    about: 'The job keeps the signal until its handler waits for it. Its value cannot be changed afterwards.',
    fields: {
      name: {
        label: 'Name',
        required: true,
        value: waiting_for?.kind === 'signal' ? waiting_for.name : '',
        half: true,
      },
      format: {
        label: 'Format',
        choices: [
          ['', 'Automatic'],
          ['text', 'Text'],
          ['json', 'JSON'],
        ],
        half: true,
      },
      value: {
        label: 'Value',
        type: 'textarea',
        placeholder: 'true',
        help: 'By default, valid JSON such as false or 42 reaches the handler as JSON, and anything else as text.',
      },
    },
    command: ({ name, value, format }) =>
      cli('gq jobs signal', [id, name || 'NAME'], { value, format: value && format, queue, key }),
    async run({ name, value, format }) {
      const signal = { name, value: signalValue(value, format) };
      await api('post', '/queues/{queue}/jobs/{job}/signal', { queue, job: id, key, expected_id }, signal);
      return `Sent the signal ${name} to job ${id}.`;
    },
  });

/** @param {string} queue @param {Api['Job']} job @param {'primary'} [kind] */
export const signalButton = (queue, job, kind) =>
  isUnfinished(job.state) &&
  actionButton('Send signal', () => sendSignal(queue, job), {
    kind,
    disabledBecause: !!job.due_ms && 'A delayed job accepts signals once it is due.',
  });
