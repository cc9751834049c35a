import { bytes, count, duration } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { href, route } from '../../lib/router.js';
import { actionButton } from '../../ui/action.js';
import { linkButton } from '../../ui/buttons.js';
import { Flow } from '../../ui/flow.js';
import { code, link, muted, row } from '../../ui/inline.js';
import { Heading, panel, stats, tabs } from '../../ui/layout.js';
import { loaded } from '../../ui/states.js';
import { table } from '../../ui/table.js';
import { Topology } from '../cluster/partitions.js';
import { enqueueJob } from '../jobs/enqueue.js';
import { useIsJobQueue } from '../jobs/queues.js';
import { setReplicaCount } from '../moves/replica-actions.js';
import { RecordBrowser } from '../records/browser.js';
import { sendRecord } from '../records/send.js';
import { addPartitions, alterTopic } from './actions.js';
import { deleteRecords, deleteTopic } from './deletion.js';
import { HalfMessages } from './half-messages.js';
import { topicBadge } from './list.js';
import { Readers } from './readers.js';
import { Tiering } from './tiering.js';

/** @param {string} name @param {string} value */
function readable(name, value = '') {
  if (value === '-1') return 'Unlimited';
  if (!/^\d+$/.test(value)) return '';
  if (name.endsWith('_ms')) return duration(Number(value));
  return /_(bytes|size)$/.test(name) ? bytes(Number(value)) : '';
}

/** @param {Record<string, string>} config */
function retention(config) {
  if (config.cleanup_policy === 'none') return 'Unlimited';
  if (config.cleanup_policy === 'compact') return 'Compacted';
  const time = readable('retention_ms', config.retention_ms);
  return config.cleanup_policy === 'compact,delete' ? `${time}, compacted` : time;
}

/** @param {Api['Topic']} topic */
const topicSettings = (topic) =>
  panel(
    'Settings',
    table({
      label: 'Settings',
      rows: Object.entries(topic.config ?? {}),
      columns: [
        ['Setting', ([name]) => code(name)],
        ['Value', ([name, value]) => row(code(value), muted(readable(name, value)))],
        [
          'Actions',
          ([name, value]) => name !== 'durability' && actionButton('Edit', () => alterTopic(topic, name, value)),
          'actions',
        ],
      ],
    }),
    [
      actionButton('Add partitions', () => addPartitions(topic)),
      actionButton('Set replicas', () => setReplicaCount(topic)),
      actionButton('Delete records', () => deleteRecords(topic), { kind: 'danger' }),
      actionButton('Delete topic', () => deleteTopic(topic), { kind: 'danger' }),
    ],
  );

/** @param {Api['Topic']} topic @returns {[string, string][]} */
const tieringTab = ({ tier, config }) => (tier || config?.tiered === 'true' ? [['tiering', 'Tiered storage']] : []);

/** @param {Api['Topic']} topic @param {boolean} [jobs] */
function currentTab(topic, jobs) {
  const { tab } = route.value.query;
  if (tab === 'readers') return [Flow({ kind: 'topic', name: topic.name }), Readers({ topic: topic.name })];
  if (tab === 'half') return HalfMessages({ topic: topic.name });
  if (tab === 'partitions') return Topology({ topic: topic.name });
  if (tab === 'tiering') return Tiering({ topic });
  return tab === 'settings' ? topicSettings(topic) : RecordBrowser({ topic, jobs }, topic.id);
}

/** @param {string} name */
export function topicScreen(name) {
  const resource = useApi('/topics/{topic}', { topic: name });
  const { data } = resource;
  const jobs = useIsJobQueue(name);
  return [
    Heading({
      title: name,
      parents: [link('Topics', ['topics'])],
      status: data && topicBadge(data),
      about: !!data?.queues?.length && [
        'Queues: ',
        data.queues.map((queue, i) => [i > 0 && ', ', link(queue, ['queues', queue])]),
      ],
      actions: data && [
        linkButton('Producers', href(['connections'], { topic: name })),
        linkButton('Schedules', href(['schedules', name])),
        jobs !== undefined &&
          actionButton(jobs ? 'Enqueue job' : 'Send message', () => (jobs ? enqueueJob : sendRecord)(name), {
            kind: 'primary',
            icon: 'plus',
          }),
      ],
    }),
    loaded(resource, (topic) => [
      stats([
        ['Records', count(topic.records)],
        ['Size', bytes(topic.bytes)],
        ['Replicas', topic.replicas],
        ['Retention', retention(topic.config ?? {})],
      ]),
      tabs('tab', [
        ['', 'Messages'],
        ['readers', 'Rates and readers'],
        ['half', 'Half messages'],
        ['partitions', 'Partitions', topic.partitions],
        ...tieringTab(topic),
        ['settings', 'Settings'],
      ]),
      currentTab(topic, jobs),
    ]),
  ];
}
