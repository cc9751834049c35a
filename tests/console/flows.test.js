// The charts need samples, so these tests use what was seeded at the start.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { trend, withGaps } from '#console/ui/trend.js';
import { audit } from './support/audit.js';
import { button, click, column, follow, open, page, scenario, see, seeColumn } from './support/browser.js';
import { api, eventually } from './support/cluster.js';
import { MARKUP } from './support/seed.js';

/** A sample every ten seconds, except for null. @param {(number | null)[]} backlogs @returns {Api['Flow']} */
const flow = (backlogs, out_per_s = 0) => ({
  interval_ms: 10_000,
  samples: backlogs.flatMap((backlog, i) =>
    backlog === null ? [] : { time_ms: i * 10_000, in_per_s: 0, out_per_s, backlog },
  ),
  unavailable_brokers: [],
});

test('the trend says whether a backlog is draining, and when it will be gone', () => {
  /** @type {[(number | null)[], RegExp, number?][]} */
  const cases = [
    [[], /too few samples/],
    [[5], /too few samples/],
    [[9, 0], /^There is no backlog\.$/],
    [[1300, 1200], /of 1,200 records is draining by 10 per second, and will be gone in about 2m\.$/],
    [[1400, null, 1200], /draining by 10 per second/],
    [[0, 0, 0, 0, 500, 400, 300], /draining by 10 per second, and will be gone in about 30s/],
    [[100, 300, 200, 400, 300], /growing by 5 per second/],
    [[9000, 1, 2, 1, 2, 1, 2, 7], /growing by 18 per minute/],
    [[900, 800, 700, 700, 700], /not draining: none has left in the last 20s/],
    [[7, 7, 7], /is steady/, 50],
    [[900, 800, null, null, null, null, null], /has not reported since/],
    [[900, null, null, null, null, null, null, 800], /too few samples/],
  ];
  for (const [backlogs, expected, out] of cases)
    assert.match(trend(flow(backlogs, out), 'backlog', (backlogs.length - 1) * 10_000).text, expected);
  assert.equal(trend(flow([0, 50]), 'topic', 0).text, 'The topic retains 50 records and is growing by 5 per second.');
});

test('a missing sample is a gap, not a zero', () => {
  const { times, values } = withGaps(flow([null, 3, null, 0]));
  assert.deepEqual(times, [10_000, 20_000, 30_000]);
  assert.deepEqual(values('backlog'), [3, null, 0]);
  assert.deepEqual(withGaps(flow([])).times, []);
});

/** Waits until the newest sample in the table of a chart has this backlog. @param {string} title @param {number | undefined} expected */
async function seeBacklog(title, expected) {
  await page.getByRole('img', { name: `Chart: ${title}` }).waitFor();
  await button('Show table').nth(1).click();
  await eventually(async () => assert.equal((await column(title, 'Records'))[0], String(expected)));
}

scenario('a topic has charts, and links to its readers and producers', async () => {
  await open('topics/orders');
  assert.equal(await page.getByRole('link', { name: 'Producers' }).getAttribute('href'), '#/connections?topic=orders');
  await follow('Rates and readers');
  await seeColumn('Readers', 'Reader', [MARKUP, 'billing', 'fraud-detection', 'search-indexer']);
  await see('Nothing holds back retention');
  await see(/^The topic retains \d+ records/);
  await page.getByRole('img', { name: 'Chart: Retained' }).waitFor();
  await audit('topic-readers');
  await seeBacklog('Retained', (await api('get', '/topics/{topic}', { topic: 'orders' })).records);

  await open('topics/emails?tab=readers');
  await seeColumn('Retention holds', 'Held by', ['Queues', 'Schedules and delayed records']);
});

scenario('a queue and a job queue show that their backlog is not draining', async () => {
  await open('queues/webhooks');
  await see('The backlog of 28 records is not draining');
  await seeBacklog('Backlog', 28);
  await open('jobs/emails');
  await click('Show charts');
  await seeBacklog('Backlog', 6);
});

scenario('a group that commits is draining', async () => {
  const group = MARKUP;
  await open(`groups/${encodeURIComponent(group)}`);
  await see('is not draining');
  const { plan } = await api('post', '/groups/{group}/offsets', { group }, { dry_run: true, to: 'offset', value: 280 });
  await api('post', '/groups/{group}/offsets', { group }, { approved: plan });
  await see(/is draining by .+, and will be gone in about/);
  await seeBacklog('Lag', (await api('get', '/groups/{group}', { group })).lag);
});
