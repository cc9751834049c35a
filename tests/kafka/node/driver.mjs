// Drives kafkajs. clients/driver.py describes the protocol.
import { Buffer } from 'node:buffer';
import { createRequire } from 'node:module';
import { stderr, stdin, stdout } from 'node:process';
import { createInterface } from 'node:readline';
import kafkajs from 'kafkajs';

/**
 * @typedef {{partition: number, key: string | null, value: string | null, timestamp: number,
 *   headers: [string, string][]}} Outgoing
 * @typedef {{offset: number} | {timestamp: number}} Start
 * @typedef {{action: string, bootstrap: string, create: Record<string, number>, group: string, topics: string[],
 *   batches: {topic: string, codec: string, records: Outgoing[]}[], config: Record<string, string>,
 *   start: Start | null}} Command
 */

const lines = createInterface({ input: stdin })[Symbol.asyncIterator]();
/** @type {Command} */
const command = JSON.parse(String((await lines.next()).value));
const kafka = new kafkajs.Kafka({
  brokers: command.bootstrap.split(','),
  logCreator: () => (entry) => stderr.write(`${JSON.stringify(entry.log)}\n`),
});

/** @param {string | null} text */
const toBytes = (text) => (text === null ? null : Buffer.from(text, 'latin1'));
/** @param {Buffer | string | null | undefined} data */
const toText = (data) => data?.toString('latin1') ?? null;

/** @param {Outgoing} record */
function toMessage({ partition, key, value, timestamp, headers: pairs }) {
  /** @type {Record<string, Buffer[]>} */
  const headers = {};
  for (const [name, text] of pairs) {
    headers[name] = [...(headers[name] ?? []), Buffer.from(text, 'latin1')];
  }
  return { partition, key: toBytes(key), value: toBytes(value), timestamp: String(timestamp), headers };
}

async function produce() {
  const admin = kafka.admin();
  await admin.connect();
  for (const [topic, numPartitions] of Object.entries(command.create)) {
    await admin.createTopics({ topics: [{ topic, numPartitions, replicationFactor: 3 }] });
  }
  await admin.disconnect();
  const producer = kafka.producer({ idempotent: true });
  await producer.connect();
  for (const { topic, codec, records } of command.batches) {
    const compression = codec === 'gzip' ? kafkajs.CompressionTypes.GZIP : kafkajs.CompressionTypes.None;
    await producer.send({ topic, compression, messages: records.map(toMessage) });
  }
  await producer.disconnect();
}

/**
 * @param {string} topic
 * @param {Start} start
 */
async function locate(topic, start) {
  if ('offset' in start) {
    return String(start.offset);
  }
  const admin = kafka.admin();
  await admin.connect();
  const [found] = await admin.fetchTopicOffsetsByTimestamp(topic, start.timestamp);
  await admin.disconnect();
  return String(found?.offset);
}

async function consume() {
  const rackId = command.config['client.rack'] ?? '';
  const consumer = kafka.consumer({ groupId: command.group, maxWaitTimeInMs: 500, rackId });
  await consumer.connect();
  await consumer.subscribe({ topics: command.topics, fromBeginning: true });
  if (command.start) {
    const topic = String(command.topics[0]);
    const offset = await locate(topic, command.start);
    // kafkajs can seek only once it runs, and fetches as soon as it has joined.
    consumer.on(consumer.events.GROUP_JOIN, () => consumer.seek({ topic, partition: 0, offset }));
  }
  await consumer.run({
    eachMessage: async ({ topic, partition, message }) => {
      const record = {
        topic,
        partition,
        offset: Number(message.offset),
        timestamp: Number(message.timestamp),
        key: toText(message.key),
        value: toText(message.value),
        headers: Object.entries(message.headers ?? {}).flatMap(([name, values]) =>
          [values].flat().map((value) => [name, toText(value)]),
        ),
      };
      stdout.write(`${JSON.stringify(record)}\n`);
    },
  });
  await lines.next();
  await consumer.disconnect();
}

if (command.action === 'version') {
  stdout.write(createRequire(import.meta.url)('kafkajs/package.json').version);
} else {
  await (command.action === 'produce' ? produce() : consume());
}
