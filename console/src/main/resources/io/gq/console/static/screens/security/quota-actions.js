import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { exactBytes, parseBytes } from '../../lib/format.js';
import { openAction } from '../../ui/action.js';

/** @import { Field } from '../../ui/field.js' */
/** @typedef {Omit<Api['Quota'], 'limits' | 'current_id'>} Entity */

export const DEFAULT = '<default>';

export const RATES = [
  { key: 'producer_byte_rate', label: 'Produce', inBytes: true },
  { key: 'consumer_byte_rate', label: 'Consume', inBytes: true },
  { key: 'request_rate', label: 'Requests', inBytes: false },
  { key: 'connection_creation_rate', label: 'New connections', inBytes: false },
];

/** @param {Entity} entity */
export function describeEntity({ user, client_id, ip }) {
  const parts = Object.entries({ user, 'client ID': client_id, 'IP address': ip });
  return parts
    .flatMap(([noun, name]) => {
      if (name === undefined) return [];
      return name === DEFAULT ? `each ${noun} by default` : `${noun} ${name}`;
    })
    .join(' with ');
}

/** @param {Entity} entity */
const entityOptions = ({ user, client_id, ip }) =>
  Object.fromEntries(
    Object.entries({ user, 'client-id': client_id, ip }).map(([option, name]) =>
      name === DEFAULT ? [`default-${option}`, true] : [option, name],
    ),
  );

/** @param {string} text */
function parseRate(text) {
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text);
  throw new Error(`Invalid rate: ${text} (expected: a number, such as 100 or 0.5)`);
}

/**
 * @param {string} title
 * @param {Record<string, Field>} entityFields
 * @param {(values: Record<string, string>) => Entity} entityOf
 * @param {Api['Quota']} [quota] the present limits
 */
function openQuota(title, entityFields, entityOf, quota) {
  const rates = RATES.filter(({ key }) => !quota?.ip || key === 'connection_creation_rate').map((rate) => {
    const limit = quota?.limits[rate.key];
    return { ...rate, before: limit === undefined ? '' : (rate.inBytes ? exactBytes : String)(limit) };
  });
  /** The edited rates. As on the command line, 0 removes one. @param {Record<string, string>} values */
  const edited = (values) =>
    rates
      .map((rate) => ({ ...rate, text: values[rate.key]?.trim() ?? '' }))
      .filter(({ text, before }) => text !== before)
      .map((rate) => ({ ...rate, text: rate.text || '0' }));
  const rateFields = rates.map(({ key, label, inBytes, before }) => [
    key,
    {
      label: `${label} per second`,
      value: before,
      placeholder: 'Not set',
      help: inBytes ? 'Such as 512KB or 10MB.' : undefined,
      half: true,
    },
  ]);
  /** @type {Record<string, Field>} */
  const fields = { ...entityFields, ...Object.fromEntries(rateFields) };

  openAction({
    title,
    about: 'Each broker applies the rates separately. A client that exceeds them is slowed down.',
    fields,
    command: (values) =>
      cli('gq-admin set-quota', [], {
        ...entityOptions(entityOf(values)),
        ...Object.fromEntries(edited(values).map(({ key, text }) => [key.replaceAll('_', '-'), text])),
      }),
    async run(values) {
      const limits = edited(values).map(({ key, inBytes, text }) => ({
        key,
        rate: (inBytes ? parseBytes : parseRate)(text),
      }));
      if (!limits.length) throw new Error(`${quota ? 'Change' : 'Enter'} at least one rate.`);
      const set = Object.fromEntries(limits.filter(({ rate }) => rate).map(({ key, rate }) => [key, rate]));
      const unset = limits.filter(({ rate }) => !rate).map(({ key }) => key);
      await api('patch', '/quotas', { expected_id: quota?.current_id }, { ...entityOf(values), set, unset });
      return `Set the quota of ${describeEntity(entityOf(values))}.`;
    },
  });
}

export const setQuota = (user = '') =>
  openQuota(
    'Set quota',
    {
      kind: {
        label: 'Applies to',
        value: 'user',
        choices: [
          ['user', 'A user'],
          ['default-user', 'Each user without a quota'],
          ['client_id', 'A Kafka client ID'],
          ['default-client_id', 'Each client ID without a quota'],
          ['pair', 'A user with a Kafka client ID'],
          ['ip', 'An IP address (new connections only)'],
          ['default-ip', 'Each IP address without a quota (new connections only)'],
        ],
      },
      user: { label: 'User', value: user, required: true, when: ['kind', 'user'] },
      client_id: { label: 'Client ID', required: true, when: ['kind', 'client_id'] },
      pairUser: { label: 'User', value: user, required: true, half: true, when: ['kind', 'pair'] },
      pairClient: { label: 'Client ID', required: true, half: true, when: ['kind', 'pair'] },
      ip: { label: 'IP address', required: true, when: ['kind', 'ip'] },
    },
    ({ kind = '', pairUser, pairClient, ...names }) => {
      if (kind === 'pair') return { user: pairUser?.trim(), client_id: pairClient?.trim() };
      return { [kind.replace('default-', '')]: kind.startsWith('default-') ? DEFAULT : names[kind]?.trim() };
    },
  );

/** @param {Api['Quota']} quota */
export function changeQuota(quota) {
  const entity = { user: quota.user, client_id: quota.client_id, ip: quota.ip };
  openQuota(`Change quota of ${describeEntity(entity)}`, {}, () => entity, quota);
}

/** @param {Api['Quota']} quota */
export const deleteQuota = ({ limits, current_id: expected_id, ...entity }) =>
  openAction({
    title: 'Delete quota',
    about: `Removes all rate limits of ${describeEntity(entity)}. A less specific quota applies afterwards, if there is one.`,
    destructive: true,
    command: () => cli('gq-admin delete-quota', [], entityOptions(entity)),
    async run() {
      await api('patch', '/quotas', { expected_id }, { ...entity, unset: Object.keys(limits) });
      return `Deleted the quota of ${describeEntity(entity)}.`;
    },
  });
