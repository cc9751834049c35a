import { cli } from '../../lib/cli.js';
import { bytes, dateTime } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { href } from '../../lib/router.js';
import { actionButton } from '../../ui/action.js';
import { Copy, command, linkButton } from '../../ui/buttons.js';
import { code, link } from '../../ui/inline.js';
import { card, facts, Heading, panel } from '../../ui/layout.js';
import { loaded } from '../../ui/states.js';
import { table } from '../../ui/table.js';
import { snippet, valuePanel } from '../../ui/value.js';
import { sendRecord } from './send.js';

const INLINE_KEY_MAX = 100;

/** @param {Api['Record']} record */
export const recordPanels = ({ key, value, headers }) => [
  key && key.size > INLINE_KEY_MAX && valuePanel('Key', key),
  valuePanel('Value', value),
  headers.length > 0 &&
    panel(
      'Headers',
      table({
        label: 'Headers',
        rows: headers,
        columns: [
          ['Name', ({ name }) => code(name), 'wrap'],
          ['Value', (header) => snippet(header.value, Infinity), 'wrap'],
        ],
      }),
    ),
];

/** @param {string} topic @param {string} partition @param {string} offset */
export function recordScreen(topic, partition, offset) {
  const resource = useApi(
    '/topics/{topic}/partitions/{partition}/records/{offset}',
    { topic, partition: Number(partition), offset: Number(offset) },
    0,
  );
  return [
    Heading({
      title: `Partition ${partition}, offset ${offset}`,
      parents: [link('Topics', ['topics']), link(topic, ['topics', topic])],
      actions: resource.data && [
        Copy({ label: 'Copy link', text: location.href }),
        linkButton('Browse from here', href(['topics', topic], { partition, from: 'offset', offset })),
        actionButton('Edit and resend', () => sendRecord(topic, resource.data), { kind: 'primary' }),
      ],
    }),
    loaded(resource, (record) => [
      card(
        facts({
          Key: snippet(record.key),
          Time: dateTime(record.timestamp_ms),
          'Timestamp (ms)': code(String(record.timestamp_ms)),
          Size: bytes(record.value?.size),
        }),
      ),
      recordPanels(record),
      command(cli('gq consume', [topic], { partition, offset, max: 1 })),
    ]),
  ];
}
