import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { exactDuration, parseDuration, words } from '../../lib/format.js';
import { openAction } from '../../ui/action.js';

/** @param {string} text */
const parseRate = (text) => (text === 'none' ? '' : text);

/** @param {string} text @returns {Api['QueueSettings']} */
function parseBackoff(text) {
  const steps = text.split(',').map(parseDuration);
  return steps.length > 1 ? { retry_ms: steps } : { retry_first_ms: steps[0], retry_ms: [] };
}

/** @param {Api['Queue']} queue */
export function alterQueue({ name, id, settings: now }) {
  const backoff = now.retry_ms?.length ? now.retry_ms : [now.retry_first_ms];
  /** @type {[option: string, label: string, value: string | number | undefined, parse: (text: string) => Api['QueueSettings']][]} */
  const settings = [
    ['lease', 'Lease', exactDuration(now.lease_ms), (text) => ({ lease_ms: parseDuration(text) })],
    ['max-attempts', 'Maximum attempts', now.max_attempts, (text) => ({ max_attempts: Number(text) })],
    ['retry', 'Retry backoff', backoff.map(exactDuration).join(), parseBackoff],
    [
      'retry-max',
      'Maximum backoff',
      exactDuration(now.retry_max_ms),
      (text) => ({ retry_max_ms: parseDuration(text) }),
    ],
    ['running-max', 'Concurrency', now.running_max, (text) => ({ running_max: Number(text) })],
    ['rate', 'Rate', now.rate || 'none', (text) => ({ rate: parseRate(text) })],
    ['key-running-max', 'Concurrency per key', now.key_running_max, (text) => ({ key_running_max: Number(text) })],
    ['key-rate', 'Rate per key', now.key_rate || 'none', (text) => ({ key_rate: parseRate(text) })],
    ['hold', 'Maximum age', exactDuration(now.hold_ms), (text) => ({ hold_ms: parseDuration(text) })],
  ];
  const config = Object.entries(now.config ?? {});
  /** @param {Record<string, string>} values */
  const editedConfig = (values) =>
    config.filter(([key, value]) => values[key] !== value).map(([key]) => [key, values[key] ?? '']);
  /** Only these are sent, so that a concurrent change of another setting survives. @param {Record<string, string>} values */
  const edited = (values) => settings.filter(([option, , value]) => values[option] !== String(value));
  openAction({
    title: `Change queue ${name}`,
    about: 'Workers need no restart. Write times as 30s and rates as 100/s. A limit of 0 or none is unlimited.',
    fields: Object.fromEntries(
      [...settings, ...config.map(([key, value]) => [key, words(key), value])].map(([option, label, value]) => [
        option,
        {
          label,
          value: String(value),
          type: typeof value === 'number' ? 'number' : undefined,
          required: true,
          half: true,
        },
      ]),
    ),
    command: (values) =>
      cli('gq-admin alter-queue', [name], {
        ...Object.fromEntries(edited(values).map(([option]) => [option, values[option]])),
        config: editedConfig(values).map((setting) => setting.join('=')),
      }),
    async run(values) {
      const changes = edited(values).map(([option, , , parse]) => parse(values[option] ?? ''));
      if (editedConfig(values).length) changes.push({ config: Object.fromEntries(editedConfig(values)) });
      await api('patch', '/queues/{queue}', { queue: name, expected_id: id }, Object.assign({}, ...changes));
      return `Changed queue ${name}.`;
    },
  });
}
