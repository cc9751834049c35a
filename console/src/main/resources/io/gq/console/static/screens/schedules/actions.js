import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { parseDuration, relative } from '../../lib/format.js';
import { navigate } from '../../lib/router.js';
import { openAction } from '../../ui/action.js';
import { signal } from '../../vendor/vendor.js';
import { payloadFields } from '../jobs/payload.js';
import { jobQueueNames } from '../jobs/queues.js';

/** The due time of a paused schedule, and of a job that waits for a batch. */
const NEVER_MS = 253_402_300_799_000;

/** @param {Api['Schedule']} schedule */
export const scheduleId = ({ partition, offset }) => `${partition}-${offset}`;

/** @param {string} [initialTopic] */
export function createSchedule(initialTopic) {
  // The command depends on the kind of the topic, so none is shown until the job queues are known.
  const jobQueues = signal(/** @type {string[] | undefined} */ (undefined));
  jobQueueNames().then(
    (names) => {
      jobQueues.value = names;
    },
    () => {},
  );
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
      type: { label: 'Job type', placeholder: 'Optional, only for a job queue', half: true },
      skip: {
        label: 'If the last job is still open',
        choices: [
          ['', 'Fire anyway'],
          ['skip', 'Skip the firing (only for a job queue)'],
        ],
      },
      value: { label: 'Value', type: 'textarea' },
    },
    command: ({ topic, name, cron, zone, every, key, type, skip, value }) =>
      !jobQueues.value
        ? ''
        : cli('gq schedule create', [topic || 'TOPIC', value], {
            name,
            cron,
            zone,
            every,
            key,
            'job-type': type,
            'job-id': !type && (!!skip || jobQueues.value.includes(topic)) && (name || 'NAME'),
            'skip-if-open': !!skip,
          }),
    async run({ topic, name, cron, zone, every, type, skip, value, ...rest }) {
      const key = rest.key || undefined;
      const job = type || skip || (await jobQueueNames(topic)).includes(topic);
      const body = {
        ...(cron ? { cron, zone } : { every_ms: parseDuration(every) }),
        ...(job
          ? { job: { id: name, type: type || undefined, key, ...payloadFields(value) } }
          : { record: { key, value } }),
        skip_if_open: skip ? true : undefined,
      };
      const { replaced, due_ms } = await api(
        'put',
        '/topics/{topic}/schedules/{schedule}',
        { topic, schedule: name },
        body,
      );
      navigate(['schedules', topic]);
      return `${replaced ? 'Replaced' : 'Created'} schedule ${name}. ${due_ms < NEVER_MS ? `It fires ${relative(due_ms)}` : 'It stays paused'}.`;
    },
  });
}

/** @param {string} topic @param {string} name @param {string} [expected_id] */
export const pauseSchedule = (topic, name, expected_id) =>
  openAction({
    title: `Pause schedule ${name}`,
    about:
      'It does not fire until it is resumed, even if it is replaced. A firing that is already due may still arrive.',
    command: () => cli('gq schedule pause', [topic], { name }),
    async run() {
      await api('post', '/topics/{topic}/schedules/{schedule}/pause', { topic, schedule: name, expected_id });
      return `Paused schedule ${name}.`;
    },
  });

/** @param {string} topic @param {string} name @param {string} [expected_id] */
export const resumeSchedule = (topic, name, expected_id) =>
  openAction({
    title: `Resume schedule ${name}`,
    about: 'It continues with its next regular firing, and does not make up for those that it missed.',
    command: () => cli('gq schedule resume', [topic], { name }),
    async run() {
      const { due_ms } = await api('post', '/topics/{topic}/schedules/{schedule}/resume', {
        topic,
        schedule: name,
        expected_id,
      });
      return `Resumed schedule ${name}. It fires ${relative(due_ms)}.`;
    },
  });

/** @param {string} topic @param {string} name @param {string} [expected_id] */
export const fireSchedule = (topic, name, expected_id) =>
  openAction({
    title: `Run schedule ${name} now`,
    about: 'Fires it once, even while it is paused. Its regular firings are unchanged.',
    command: () => cli('gq schedule fire', [topic], { name }),
    async run() {
      const fired = await api('post', '/topics/{topic}/schedules/{schedule}/fire', {
        topic,
        schedule: name,
        expected_id,
      });
      if ((fired.last_skipped_ms ?? 0) > (fired.last_fired_ms ?? 0))
        throw new Error(`The firing was skipped, because job ${fired.last_job_id} is still open.`);
      return `Fired schedule ${name}.`;
    },
  });

/** @param {string} topic @param {Api['Schedule']} item */
export function deleteSchedule(topic, item) {
  const { name, partition, offset, current_id: expected_id } = item;
  const subject = `${item.cron || item.every_ms ? 'schedule' : 'delayed record'} ${name ?? scheduleId(item)}`;
  openAction({
    title: `Delete ${subject}`,
    about: 'Cancels its future deliveries. One that is already due may still arrive.',
    destructive: true,
    confirm: name,
    command: () => cli('gq schedule delete', name ? [topic] : [topic, scheduleId(item)], { name }),
    async run() {
      if (name) await api('delete', '/topics/{topic}/schedules/{schedule}', { topic, schedule: name, expected_id });
      else
        await api('delete', '/topics/{topic}/partitions/{partition}/delayed/{offset}', {
          topic,
          partition,
          offset,
          expected_id,
        });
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
        expected_id: item.current_id,
      });
      return `Delivered ${scheduleId(item)}.`;
    },
  });
