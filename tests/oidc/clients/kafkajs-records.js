// Produces and consumes with kafkajs. README.md describes the output.
import { existsSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs from 'kafkajs';

const name = String(process.argv[2]);
const { KAFKA_BOOTSTRAP = '', GQ_TLS_CA = '', TOKEN_URL = '', CLIENT_SECRET = '', HOLD_MS } = process.env;

async function oauthBearerProvider() {
  const response = await fetch(TOKEN_URL, {
    method: 'POST',
    headers: { authorization: `Basic ${btoa(`${name}:${encodeURIComponent(CLIENT_SECRET)}`)}` },
    body: new URLSearchParams({ grant_type: 'client_credentials', scope: 'gq' }),
  });
  if (!response.ok) throw new Error(`The identity provider responded with ${response.status}.`);
  return { value: (await response.json()).access_token };
}

const kafka = new kafkajs.Kafka({
  brokers: KAFKA_BOOTSTRAP.split(','),
  ssl: { ca: readFileSync(GQ_TLS_CA) },
  sasl: { mechanism: 'oauthbearer', oauthBearerProvider },
  // With the default of 10 s, a token that lasts no longer than that is replaced before every request.
  reauthenticationThreshold: Math.min(10_000, Number(HOLD_MS) / 3),
  connectionTimeout: 10_000,
  logCreator: () => (entry) => console.error(JSON.stringify(entry.log)),
});

const consumer = kafka.consumer({ groupId: name });
consumer.on(consumer.events.CRASH, ({ payload }) => console.log(`failed ${payload.error}`));
await consumer.connect();
await consumer.subscribe({ topics: [name], fromBeginning: true });
await consumer.run({ eachMessage: async ({ message }) => console.log(`received ${message.value}`) });

const producer = kafka.producer({ idempotent: true });
await producer.connect();
for (let number = 1; !existsSync('stop'); number++) {
  await producer.send({ topic: name, messages: [{ key: `${number}`, value: `${number}` }] }).then(
    () => console.log(`sent ${number}`),
    (error) => console.log(`failed ${error}`),
  );
  await sleep(100);
}
console.log('stopped');
