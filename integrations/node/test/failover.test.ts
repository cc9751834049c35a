import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { collect, connect, range, rest, waitingFor } from './support/broker.js';
import { leaderOf, urlOf, withCluster } from './support/cluster.js';
import { slow } from './support/marks.js';
import { eventually, spawnWorker } from './support/processes.js';

slow('every acknowledged job ends with its result while a leader and a worker are killed', async (t) => {
  await withCluster(async () => {
    await rest('PUT', '/queues/drill', { jobs: true, partitions: 6, settings: { lease_ms: 4_000 } });
    const { node: leader, urls, kill } = await leaderOf('drill');
    const queue = connect(t, 'drill', { urls, retryForMs: 90_000 });
    const [victim, survivor] = [
      spawnWorker(urls, 'drill', { concurrency: 10 }),
      spawnWorker(urls, 'drill', { concurrency: 20 }),
    ];
    t.after(() => Promise.all([victim.kill(), survivor.kill()]));

    const batch = queue.batch('all');
    const acknowledged = new Map<string, number>();
    let remaining = Infinity;
    const produce = async () => {
      for (let n = 0; remaining-- > 0; n++) acknowledged.set((await batch.enqueue('double', n)).id, 2 * n);
    };
    const producers = Promise.all(range(20).map(produce));
    await eventually(() => acknowledged.size >= 500 && victim.stdout && survivor.stdout);
    kill();
    remaining = 500;
    await producers;

    // The victim holds a member that cannot end, so the batch is sealed and open when it dies.
    await survivor.kill('SIGTERM');
    const held = await batch.enqueue('untilFile', 'missing');
    await victim.printed(`started ${held.id}`);
    for (const job of await batch.enqueueMany(range(300).map(() => ({ type: 'double', payload: 21 }))))
      acknowledged.set(job.id, 42);
    const seals = await Promise.all([batch.seal('summary'), batch.seal('summary')]);
    await victim.kill();
    const summaries: unknown[] = [];
    queue.work(
      {
        double: ({ payload }) => 2 * payload,
        untilFile: () => 'taken over',
        summary: ({ batchResult }) => summaries.push(batchResult),
      },
      { concurrency: 10 },
    );

    await seals[0].result({ timeoutMs: 120_000 });
    assert.deepEqual(summaries, [{ batch: 'all', completed: acknowledged.size + 1, dead: 0, cancelled: 0 }]);
    assert.equal(await held.result(), 'taken over');
    const doubled = await collect(queue.list({ type: 'double' }));
    assert.equal(doubled.length, acknowledged.size);
    assert.deepEqual(new Map(doubled.map(({ id, result }) => [id, result])), acknowledged);
    assert.deepEqual(
      (await collect(queue.list({ type: 'summary' }))).map(({ id, attempts }) => [id, attempts]),
      [['all@completion', 1]],
    );
    assert.equal((await queue.counts()).completed, acknowledged.size + 2);

    // A new queue needs the dead broker, which is an outage to wait out and not a mistake.
    await eventually(async () => {
      const brokers = await rest('GET', '/brokers', undefined, urlOf((leader % 3) + 1));
      return brokers.items.some(({ alive }: { alive: boolean }) => !alive);
    });
    const fresh = connect(t, 'drill-new', { urls, retryForMs: 2_000 });
    await assert.rejects(fresh.enqueue('double', 1), { retriable: true, message: /replicas: 3/ });
    await queue.close();
  });
});

slow("workflows keep their steps and waits while their worker and their partition's leader are killed", async (t) => {
  await withCluster(async () => {
    await rest('PUT', '/queues/orders', { jobs: true, partitions: 1, settings: { lease_ms: 4_000 } });
    const { urls, kill } = await leaderOf('orders');
    const queue = connect(t, 'orders', { urls, retryForMs: 90_000 });
    const victim = spawnWorker(urls, 'orders', { concurrency: 4 });
    t.after(() => victim.kill());

    // One workflow is parked when both die, and the other is in the middle of a step.
    writeFileSync('parked.paid', '');
    const parked = await queue.enqueue('order', 'parked.paid', { id: 'parked' });
    await waitingFor(parked, 'approval');
    const running = await queue.enqueue('order', 'running.paid', { id: 'running' });
    await victim.printed('ran running pay');
    const reserved = await Promise.all([parked, running].map(async (job) => (await job.status())?.steps?.[0]?.value));
    kill();
    await victim.kill();

    writeFileSync('running.paid', '');
    const survivor = spawnWorker(urls, 'orders', { concurrency: 4 });
    t.after(() => survivor.kill());
    for (const [index, job] of [parked, running].entries()) {
      await job.signal('approval', job.id);
      const { values, parts, approval } = await job.result({ timeoutMs: 120_000 });
      assert.deepEqual([values[0], parts, approval], [reserved[index], [2, 4, 6], job.id]);
    }
    await survivor.kill('SIGTERM');
    assert.deepEqual(survivor.stdout.match(/^ran .*/gm)?.sort(), [
      'ran parked ship',
      'ran running pay',
      'ran running ship',
    ]);
    assert.equal((await collect(queue.list({ type: 'double' }))).length, 6);
    await queue.close();
  });
});
