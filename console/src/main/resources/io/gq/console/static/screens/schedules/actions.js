import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { parseDuration, relative } from '../../lib/format.js';
import { navigate } from '../../lib/router.js';
import { openAction } from '../../ui/action.js';

/** @param {Api['Schedule']} schedule */
export const scheduleId = ({ partition, offset }) => `${partition}-${offset}`;

/** @param {string} [initialTopic] */
export const createSchedule = (initialTopic) =>
  openAction({
    title: 'Create schedule',
    about: 'Delivers a record or enqueues a job repeatedly. A schedule with the same name is replaced.',
    fields: {
      topic: { label: 'Topic or job queue', value: initialTopic, required: true, half: true },
      name: { label: 'Name', required: true, half: true },
      rule: {
        label: 'Repeats',
        choices: [
          ['', 'On a cron expression'],
          ['every', 'At an interval'],
        ],
      },
      cron: { label: 'Cron expression', placeholder: '0 3 * * 1-5', required: true, when: ['rule', ''], half: true },
      zone: {
        label: 'Time zone',
        value: Intl.DateTimeFormat().resolvedOptions().timeZone,
        required: true,
        when: ['rule', ''],
        half: true,
      },
      every: { label: 'Interval', placeholder: 'Such as 30s', required: true, when: ['rule', 'every'] },
      key: { label: 'Key', half: true },
      type: { label: 'Job type', placeholder: 'Only for a job queue', half: true },
      value: { label: 'Value', type: 'textarea' },
    },
    command: ({ topic, name, cron, zone, every, key, type, value }) =>
      cli('gq schedule create', [topic || 'TOPIC', value], { name, cron, zone, every, key, 'job-type': type }),
    async run({ topic, name, cron, zone, every, type, value, ...rest }) {
      const key = rest.key || undefined;
      const body = {
        ...(cron ? { cron, zone } : { every_ms: parseDuration(every) }),
        ...(type ? { job: { id: name, type, key, payload: value } } : { record: { key, value } }),
      };
      const { replaced, due_ms } = await api(
        'put',
        '/topics/{topic}/schedules/{schedule}',
        { topic, schedule: name },
        body,
      );
      navigate(['schedules', topic]);
      return `${replaced ? 'Replaced' : 'Created'} schedule ${name}. It fires ${relative(due_ms)}.`;
    },
  });

/** @param {string} topic @param {Api['Schedule']} item */
export function deleteSchedule(topic, item) {
  const { name, partition, offset } = item;
  const subject = `${item.cron || item.every_ms ? 'schedule' : 'delayed record'} ${name ?? scheduleId(item)}`;
  openAction({
    title: `Delete ${subject}`,
    about: 'Cancels its future deliveries. One that is already due may still arrive.',
    destructive: true,
    confirm: name,
    command: () => cli('gq schedule delete', name ? [topic] : [topic, scheduleId(item)], { name }),
    async run() {
      if (name) await api('delete', '/topics/{topic}/schedules/{schedule}', { topic, schedule: name });
      else await api('delete', '/topics/{topic}/partitions/{partition}/delayed/{offset}', { topic, partition, offset });
      return `Deleted ${subject}.`;
    },
  });
}

/** @param {string} topic @param {Api['Schedule']} item */
export const deliverNow = (topic, item) =>
  openAction({
    title: `Deliver ${scheduleId(item)} now`,
    about: `Consumers and queues receive the record now instead of ${relative(item.due_ms)}.`,
    command: () => cli('gq schedule deliver', [topic, scheduleId(item)]),
    async run() {
      await api('post', '/topics/{topic}/partitions/{partition}/delayed/{offset}/deliver', {
        topic,
        partition: item.partition,
        offset: item.offset,
      });
      return `Delivered ${scheduleId(item)}.`;
    },
  });
