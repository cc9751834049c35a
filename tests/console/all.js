// The entry point of tests/console/check.sh. The suites share one browser, and run in this order.
import { after, describe } from 'node:test';
import { closeBrowser } from './support/browser.js';
import { seed } from './support/seed.js';

await seed();

describe('console', async () => {
  after(closeBrowser);
  for (const suite of [
    'units',
    'screens',
    'shell',
    'topics',
    'records',
    'flows',
    'groups',
    'transactions',
    'routes',
    'queues',
    'exchanges',
    'tiering',
    'jobs',
    'batches',
    'workflows',
    'schedules',
    'doctor',
    'cluster',
    'moves',
    'outage',
    // These stop the cluster, and start brokers of their own.
    'access',
    'login',
    'sign-in',
    'security',
  ]) {
    await import(`./${suite}.test.js`);
  }
});
