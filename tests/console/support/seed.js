// The data of a small online shop. Tests that change something use items that no other test depends on.
import assert from 'node:assert/strict';
import { api, background, eventually, shell } from './cluster.js';

/** Means something in HTML, in a URL and in a shell. */
export const MARKUP = `<b class="injected">it's</b> &amp; $HOME/?#%41+é`;
export const EXACT_JSON = '{"id":9007199254740993,"price":1.10,"huge":1e400}';
export const LARGE_TEXT = `${'lorem ipsum '.repeat(40_000)}the end`;
export const TRACEBACK = `Traceback (most recent call last):
  File "/srv/shop/worker.py", line 88, in run
    result = handler(job.payload)
  File "/srv/shop/imports.py", line 31, in import_row
    price = Decimal(row["price"])
                    ~~~^^^^^^^^^
KeyError: 'price'`;
export const ORDERS = 900;
/** Order `i` was placed `i` times ten seconds after this. */
export const ORDERS_START_MS = Math.floor(Date.now() / 60_000) * 60_000 - ORDERS * 10_000;

/** @param {number} length */
export const range = (length) => [...Array(length).keys()];

/** @param {number} i */
const order = (i) => ({
  key: `customer-${100 + ((i * 7) % 43)}`,
  value: JSON.stringify({
    order: `A-${48_000 + i}`,
    status: ['placed', 'paid', 'shipped'][i % 3],
    total: (1999 + ((i * 7919) % 24_000)) / 100,
    gift: i % 5 === 0,
    items: range(1 + (i % 2)).map((n) => ({ sku: `SKU-${(i * 31 + n) % 997}`, quantity: 1 + n })),
  }),
  headers: [
    { name: 'content-type', value: 'application/json' },
    { name: 'source', value: 'checkout' },
  ],
});

/** @param {string} topic @param {Api['NewRecord']} record */
export const produce = (topic, record) => api('post', '/topics/{topic}/records', { topic }, record);

/** @param {string} queue @param {Api['NewJob']} job */
export const enqueue = (queue, job) => api('post', '/queues/{queue}/jobs', { queue }, job);

/** @param {string} queue @param {Partial<Api['Depth']>} expected */
export const awaitDepth = (queue, expected) =>
  eventually(async () => {
    const { depth } = await api('get', '/queues/{queue}', { queue });
    assert.deepEqual(depth, { ...depth, ...expected });
  });

/** Leases exactly `total` records. @param {string} queue @param {number} total */
async function lease(queue, total, worker = 'worker-eu-1') {
  /** @type {Api['Lease'][]} */
  const leases = [];
  await eventually(async () => {
    leases.push(
      ...(await api('post', '/queues/{queue}/leases', { queue }, { worker, max: total - leases.length, wait_ms: 1000 }))
        .items,
    );
    assert.equal(leases.length, total);
  });
  return leases.map(({ lease }) => ({ queue, lease }));
}

/** @param {string} queue @param {number} total @param {Api['Failure']} failure */
export const fail = async (queue, total, failure) =>
  Promise.all(
    (await lease(queue, total)).map((params) => api('post', '/queues/{queue}/leases/{lease}/fail', params, failure)),
  );

/** @param {string} queue @param {number} total @param {string} cause */
export async function deadLetters(queue, total, cause) {
  await Promise.all(range(total).map((i) => produce(queue, order(i))));
  await fail(queue, total, { cause, retry: false });
}

async function seedOrders() {
  await api('put', '/topics/{topic}', { topic: 'orders' }, { partitions: 3 });
  const lines = range(ORDERS).map((i) => JSON.stringify({ ...order(i), timestamp_ms: ORDERS_START_MS + i * 10_000 }));
  await shell('gq produce orders --input json', lines.join('\n'));
  background('gq consume orders --group search-indexer --from-beginning');
  for (const [group, value] of Object.entries({ billing: 100, 'fraud-detection': 40, [MARKUP]: 260 })) {
    const { plan } = await eventually(() =>
      api('post', '/groups/{group}/offsets', { group }, { dry_run: true, topic: 'orders', to: 'offset', value }),
    );
    await api('post', '/groups/{group}/offsets', { group }, { approved: plan });
  }
  await eventually(async () => {
    const { members, lag, offsets } = await api('get', '/groups/{group}', { group: 'search-indexer' });
    assert.deepEqual([members.length, offsets.length, lag], [1, 3, 0]);
  });
}

async function seedUnusualRecords() {
  const topic = 'partner.imports';
  await api('put', '/topics/{topic}', { topic }, { partitions: 1 });
  await produce(topic, { key: 'exact', value: EXACT_JSON });
  await produce(topic, { key: MARKUP, value: MARKUP, headers: [{ name: MARKUP, value: MARKUP }] });
  await produce(topic, {
    key_base64: '/wA=',
    value_base64: 'iVBORw0KGgoAAAANSUhEUgAAAEA=',
    headers: [
      { name: 'digest', value_base64: '/v8=' },
      { name: 'null' },
      { name: 'empty', value: '' },
      { name: 'lines', value: 'a\r\nb' },
    ],
  });
  await produce(topic, { key: 'large', value: LARGE_TEXT });
}

async function seedWebhooks() {
  const queue = 'webhooks';
  await api('put', '/queues/{queue}', { queue }, { partitions: 1, settings: { lease_ms: 3_600_000 } });
  await deadLetters(queue, 1, MARKUP);
  await deadLetters(queue, 4, 'HTTP 503 Service Unavailable from the partner endpoint');
  await deadLetters(queue, 2, 'java.net.SocketTimeoutException: Read timed out after 10000 ms');
  await Promise.all(range(28).map((i) => produce(queue, order(i))));
  await lease(queue, 3);
  await lease(queue, 1, MARKUP);
  await awaitDepth(queue, { dead: 7 });
}

async function seedEmails() {
  const queue = 'emails';
  await api('put', '/queues/{queue}', { queue }, { jobs: true, partitions: 1, settings: { lease_ms: 3_600_000 } });
  /** @param {string} type @param {number} total */
  const add = (type, total) =>
    Promise.all(
      range(total).map((i) =>
        enqueue(queue, { id: `${type}-${1040 + i}`, type, key: order(i).key, payload: order(i).value }),
      ),
    );
  await add('receipt', 3);
  await fail(queue, 3, { cause: 'SMTP 421: too many connections', delay_ms: 1 });
  for (const params of await lease(queue, 3, 'worker-eu-2')) {
    await api('post', '/queues/{queue}/leases/{lease}/complete', params, { result: { accepted: true, relay: 'mx2' } });
  }
  await add('invoice', 2);
  await fail(queue, 2, { cause: 'SMTP 550: mailbox unavailable', retry: false });
  await add('reminder', 2);
  await fail(queue, 2, { cause: 'SMTP 451: greylisted', delay_ms: 3_000_000 });
  await enqueue(queue, { id: MARKUP, payload: MARKUP });
  await fail(queue, 1, { cause: MARKUP, retry: false });
  await add('newsletter', 1);
  for (const params of await lease(queue, 1))
    await api('post', '/queues/{queue}/leases/{lease}/extend', params, { progress: '4,200 of 9,000 sent' });
  await add('welcome', 3);
  await enqueue(queue, { id: 'survey-77', type: 'survey', payload: { order: 'A-48077' }, delay_ms: 86_400_000 });
  for (const schedule of ['annual-statement', MARKUP]) {
    const job = { id: 'statement', type: 'report', payload: { format: 'pdf' } };
    await api(
      'put',
      '/topics/{topic}/schedules/{schedule}',
      { topic: queue, schedule },
      { cron: '0 6 2 1 *', zone: 'Europe/Berlin', job },
    );
  }
  await awaitDepth(queue, { dead: 3 });
}

/** Leases one job and completes it. @param {string} queue @param {unknown} [result] */
export async function complete(queue, result) {
  for (const params of await lease(queue, 1))
    await api('post', '/queues/{queue}/leases/{lease}/complete', params, { result });
}

async function seedImports() {
  const queue = 'imports';
  const batch = 'catalog-2027-01';
  await api('put', '/queues/{queue}', { queue }, { jobs: true, partitions: 3, settings: { lease_ms: 3_600_000 } });
  /** @param {number} n @param {Api['NewJob']} [more] */
  const add = (n, more) =>
    enqueue(queue, {
      id: `page-${n}`,
      type: 'import',
      batch,
      payload: { url: `https://example.com/catalog?page=${n}` },
      ...more,
    });
  await add(1);
  await complete(queue, { skus: range(4000).map((i) => `SKU-${i}`) });
  await add(2);
  await complete(queue, 'x'.repeat(70_000));
  await add(3);
  await fail(queue, 1, { cause: TRACEBACK, delay_ms: 1 });
  await fail(queue, 1, { cause: TRACEBACK, retry: false });
  await add(4);
  await lease(queue, 1);
  await add(5, { delay_ms: 7_200_000 });
  await api('post', '/queues/{queue}/batches/{batch}/seal', { queue, batch }, { type: 'report' });
  for (const schedule of ['price-sync', 'stock-sync']) {
    const params = { topic: queue, schedule };
    const job = { type: 'sync', payload: { source: 'warehouse' } };
    await api('put', '/topics/{topic}/schedules/{schedule}', params, { every_ms: 86_400_000, job, skip_if_open: true });
    await api('post', '/topics/{topic}/schedules/{schedule}/fire', params);
  }
  await api('post', '/topics/{topic}/schedules/{schedule}/fire', { topic: queue, schedule: 'price-sync' });
  await api('post', '/topics/{topic}/schedules/{schedule}/pause', { topic: queue, schedule: 'stock-sync' });
  await awaitDepth(queue, { dead: 1 });
}

/**
 * Enqueues a job, and acts as the worker that leases it. The type must be unique among the pending jobs.
 * @param {string} queue @param {Api['NewJob'] & { type: string }} job
 */
export async function startWorkflow(queue, job) {
  await enqueue(queue, job);
  const lease = await eventually(async () => {
    const request = { worker: 'worker-eu-1', types: [job.type], max: 1, wait_ms: 1000 };
    const [leased] = (await api('post', '/queues/{queue}/leases', { queue }, request)).items;
    assert.ok(leased);
    return leased.lease;
  });
  /** @typedef {Omit<Api['NewStep'], 'lease'>} Step */
  /** @param {Step[]} steps */
  async function save(...steps) {
    const { items } = await api(
      'post',
      '/queues/{queue}/steps',
      { queue },
      { items: steps.map((step) => ({ lease, ...step })) },
    );
    assert.deepEqual(
      items.flatMap(({ error }) => error ?? []),
      [],
    );
    return items.at(-1)?.step;
  }
  /** @param {Step} step */
  async function wait(step) {
    assert.equal((await save(step))?.state, 'waiting');
    await api('post', '/queues/{queue}/leases/{lease}/release', { queue, lease }, {});
  }
  /** @param {string} name @param {string} type @param {number} total */
  async function waitForChildren(name, type, total) {
    const batch = (await save({ kind: 'children', name }))?.batch;
    for (const i of range(total)) await enqueue(queue, { id: `${batch}-${i}`, type, batch });
    await wait({ kind: 'children', name, enqueued: true });
    return String(batch);
  }
  return { save, wait, waitForChildren };
}

async function seedWorkflows() {
  const queue = 'workflows';
  await api('put', '/queues/{queue}', { queue }, { jobs: true, partitions: 2, settings: { lease_ms: 3_600_000 } });
  const refund = await startWorkflow(queue, { id: 'refund-7', type: 'refund', payload: { order: 'A-48007' } });
  await refund.save(
    { name: 'load order', value: JSON.parse(order(7).value), duration_ms: 9000 },
    { name: MARKUP, value: MARKUP, duration_ms: 120 },
    { kind: 'checkpoint', name: 'cursor', value: 4200 },
    { kind: 'signal', name: 'objection', timeout_ms: 0 },
  );
  await refund.wait({ kind: 'signal', name: 'approval', timeout_ms: 172_800_000 });
  const trial = await startWorkflow(queue, { id: 'trial-3', type: 'trial' });
  await trial.wait({ kind: 'sleep', name: 'trial period', timeout_ms: 1_209_600_000 });
  const album = await startWorkflow(queue, { id: 'album-9', type: 'publish' });
  await album.waitForChildren('resize', 'resize', 3);
  for (const id of ['reindex-1', 'reindex-2'])
    await enqueue(queue, { id, type: 'reindex', key: 'shop-4', debounce_ms: 7_200_000, debounce_max_ms: 86_400_000 });
}

export const seed = () =>
  Promise.all([seedOrders(), seedUnusualRecords(), seedWebhooks(), seedEmails(), seedImports(), seedWorkflows()]);
