// The entry point of tests/console/check.sh. The suites share one cluster and one browser, and run in this order.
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
    'tiering',
    'jobs',
    'batches',
    'schedules',
    'access',
    'login',
    'sign-in',
    'security',
    'doctor',
    'cluster',
    'moves',
    'outage',
  ]) {
    await import(`./${suite}.test.js`);
  }
});
