// Enqueues and runs jobs with gq's TypeScript package. README.md describes the output.
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { clientCredentialsGrant, Queue } from 'gq-jobs';

const name = String(process.argv[2]);
const { TOKEN_URL: tokenUrl = '', CLIENT_SECRET: clientSecret = '', HOLD_MS } = process.env;

const token = clientCredentialsGrant({ tokenUrl, clientId: name, clientSecret, parameters: { scope: 'gq' } });
/** @type {Queue<{count: {payload: number}}>} */
const queue = new Queue(name, { token });

queue.work(
  {
    async count({ payload: number, attempt }) {
      console.log(`received ${number}`);
      if (attempt > 1) console.log(`retried ${number}`);
      const deadline = performance.now() + (number % 25 === 0 ? Number(HOLD_MS) : 0);
      while (performance.now() < deadline && !existsSync('stop')) await sleep(100);
    },
  },
  { concurrency: 16 },
);

for (let number = 1; !existsSync('stop'); number++) {
  await queue.enqueue('count', number).then(
    () => console.log(`sent ${number}`),
    (error) => console.log(`failed ${error}`),
  );
  await sleep(200);
}
console.log('stopped');
