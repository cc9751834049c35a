import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { navigate } from '../../lib/router.js';
import { openAction } from '../../ui/action.js';
import { optional } from '../../ui/field.js';

const placeholder = 'Cluster default';

/** @param {Record<string, string>} values */
const givenSettings = (values) => Object.entries(values).filter(([, value]) => value);

export const createTopic = () =>
  openAction({
    title: 'Create topic',
    about: 'You can add partitions and change the retention later, but not the durability.',
    fields: {
      name: { label: 'Name', required: true, help: 'Letters, digits, dots, underscores and dashes.' },
      partitions: { label: 'Partitions', type: 'number', placeholder, half: true },
      replicas: { label: 'Replicas', type: 'number', placeholder, half: true },
      retention_ms: { label: 'Retention', placeholder, help: 'Such as 12h or 30d, or -1 for unlimited.', half: true },
      durability: { label: 'Durability', choices: [['', placeholder], 'fsync', 'replicated'], half: true },
      tiered: {
        label: 'Tiered storage',
        choices: [
          ['', 'Off'],
          ['true', 'On'],
        ],
        help: 'Moves older records to the object store of the brokers.',
        half: true,
      },
      local_retention_ms: {
        label: 'Time on disk',
        placeholder: '6h',
        help: 'How long a tiered topic keeps records on the brokers.',
        half: true,
      },
    },
    command: ({ name, partitions, replicas, ...config }) =>
      cli('gq-admin create-topic', [name || 'NAME'], {
        partitions,
        replicas,
        config: givenSettings(config).map((pair) => pair.join('=')),
      }),
    async run({ name, partitions, replicas, ...config }) {
      const body = {
        partitions: optional(partitions, Number),
        replicas: optional(replicas, Number),
        config: Object.fromEntries(givenSettings(config)),
      };
      await api('put', '/topics/{topic}', { topic: name }, body);
      navigate(['topics', name]);
      return `Topic ${name} is ready.`;
    },
  });

/** @param {Api['Topic']} topic @param {string} setting @param {string} current */
export const alterTopic = ({ name: topic, id }, setting, current) =>
  openAction({
    title: `Change ${setting}`,
    about: `Applies to ${topic} immediately.${setting.startsWith('retention') ? ' A lower retention permanently deletes older records.' : ''}`,
    fields: {
      value: {
        label: 'Value',
        value: current,
        help: 'Times and sizes accept units, such as 12h or 10GB. Leave it empty to restore the default.',
      },
    },
    command: ({ value }) =>
      cli('gq-admin alter-topic', [topic], value ? { config: `${setting}=${value}` } : { unset: setting }),
    async run({ value }) {
      await api(
        'patch',
        '/topics/{topic}',
        { topic, expected_id: id },
        value ? { set: { [setting]: value } } : { unset: [setting] },
      );
      return `Changed ${setting} of ${topic}.`;
    },
  });

/** @param {Api['Topic']} topic */
export const addPartitions = ({ name, id, partitions: current, add_partitions_warning: warning }) =>
  openAction({
    title: `Add partitions to ${name}`,
    about: `${warning ?? 'Existing keys may map to different partitions afterwards.'} Partitions cannot be removed.`,
    ...(warning && { destructive: true, confirm: name }),
    fields: { partitions: { label: 'New total', type: 'number', value: String(current + 1), required: true } },
    command: (values) => cli('gq-admin add-partitions', [name], values),
    async run({ partitions }) {
      await api('patch', '/topics/{topic}', { topic: name, expected_id: id }, { partitions: Number(partitions) });
      return `Topic ${name} has ${partitions} partitions.`;
    },
  });
