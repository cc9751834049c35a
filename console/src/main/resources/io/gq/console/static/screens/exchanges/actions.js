import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { openAction } from '../../ui/action.js';

const YES_OR_NO = /** @type {import('../../ui/filters.js').Choices} */ ([
  ['', 'No'],
  ['true', 'Yes'],
]);

export const createExchange = () =>
  openAction({
    title: 'Create exchange',
    about: 'Clients that declare this exchange must use the same properties, which cannot be changed later.',
    fields: {
      name: {
        label: 'Name',
        required: true,
        help: "In a virtual host other than /, start with the host's name and a dot.",
      },
      type: { label: 'Type', choices: ['direct', 'fanout', 'topic', 'headers'], value: 'direct', half: true },
      alternate: { label: 'Alternate exchange', help: 'Receives the messages that match no binding.', half: true },
      delayed: { label: 'Delays by the header x-delay', choices: YES_OR_NO, half: true },
      internal: { label: 'Internal', choices: YES_OR_NO, half: true },
    },
    command: ({ name, type, alternate, delayed, internal }) =>
      cli('gq-admin create-exchange', [name || 'NAME'], { type, alternate, delayed: !!delayed, internal: !!internal }),
    async run({ name, type, alternate, delayed, internal }) {
      const kind = /** @type {Api['Exchange']['type']} */ (type);
      await api('post', '/exchanges', {}, { name, type: kind, alternate, delayed: !!delayed, internal: !!internal });
      return `Created exchange ${name}.`;
    },
  });

/** @param {Api['Exchange']} exchange */
export const deleteExchange = ({ name }) =>
  openAction({
    title: `Delete exchange ${name}`,
    about: 'Its bindings are deleted too, and its queues are kept. Clients that still publish to it get an error.',
    destructive: true,
    confirm: name,
    command: () => cli('gq-admin delete-exchange', [name]),
    async run() {
      await api('delete', '/exchanges/{exchange}', { exchange: name });
      return `Deleted exchange ${name}.`;
    },
  });

/** @param {Api['Binding']} binding */
export const argumentLines = (binding) => Object.entries(binding.arguments ?? {}).map((pair) => pair.join('='));

/** @param {string} text */
const linesOf = (text) => text.split(/\r?\n/).filter((line) => line.trim());

/** @param {string} line */
function argument(line) {
  const at = line.indexOf('=');
  if (at < 1) throw new Error(`Invalid argument: ${line} (expected: NAME=VALUE)`);
  return [line.slice(0, at), line.slice(at + 1)];
}

/** @param {string} [exchange] */
export const createBinding = (exchange) =>
  openAction({
    title: 'Create binding',
    about: 'From now on, the destination receives the messages of the exchange that match.',
    fields: {
      source: { label: 'Source exchange', required: true, value: exchange ?? '' },
      kind: { label: 'Kind of destination', choices: ['queue', 'exchange'], value: 'queue', half: true },
      destination: { label: 'Destination', required: true, half: true },
      key: { label: 'Routing key', help: 'In a topic exchange, * matches one word and # any number.' },
      lines: {
        label: 'Arguments',
        type: 'textarea',
        help: 'For a headers exchange: NAME=VALUE on each line. Write a number as (integer) 5.',
      },
    },
    command: ({ source, kind, destination, key, lines }) =>
      cli('gq-admin create-binding', [source || 'EXCHANGE'], {
        [kind]: destination || 'NAME',
        key,
        argument: linesOf(lines),
      }),
    async run({ source, kind, destination, key, lines }) {
      const given = Object.fromEntries(linesOf(lines).map(argument));
      await api('post', '/bindings', {}, { source, [kind]: destination, routing_key: key, arguments: given });
      return `Bound ${destination} to ${source}.`;
    },
  });

/** @param {Api['Binding']} binding */
export function deleteBinding(binding) {
  const { source, queue, exchange, routing_key: key } = binding;
  openAction({
    title: 'Delete binding',
    about: `${queue ?? exchange} no longer receives these messages of ${source}. An auto-delete exchange is deleted with its last binding.`,
    destructive: true,
    command: () => cli('gq-admin delete-binding', [source], { queue, exchange, key, argument: argumentLines(binding) }),
    async run() {
      await api('post', '/bindings/delete', {}, binding);
      return 'Deleted the binding.';
    },
  });
}

/** @param {Api['TemporaryQueue']} queue */
export const deleteTemporaryQueue = ({ name, id }) =>
  openAction({
    title: `Delete temporary queue ${name}`,
    about: 'Its messages and bindings are deleted too, and its consumers are cancelled. A client may declare it again.',
    destructive: true,
    confirm: name,
    command: () => cli('gq-admin delete-temporary-queue', [name]),
    async run() {
      await api('delete', '/temporary-queues/{queue}', { queue: name, expected_id: id });
      return `Deleted temporary queue ${name}.`;
    },
  });
