import { env, stdout } from 'node:process';
import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: (env.KAFKA_BOOTSTRAP ?? '127.0.0.1:19092').split(',') });

const producer = kafka.producer();
await producer.connect();
await producer.send({ topic: 'later', messages: [{ value: 'call Ada', headers: { 'gq-deliver-after': '2000' } }] });
await producer.disconnect();

const consumer = kafka.consumer({ groupId: 'reminders-node' });
await consumer.connect();
await consumer.subscribe({ topics: ['later'], fromBeginning: true });
const reminder = await new Promise((resolve, reject) => {
  consumer.run({ eachMessage: async ({ message }) => resolve(message.value) }).catch(reject);
});
stdout.write(`${reminder}\n`);
await consumer.disconnect();
