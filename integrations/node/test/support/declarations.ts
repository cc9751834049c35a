// Never runs. It compiles only if the package's declarations accept and reject these calls.

import { Queue, type WorkflowJob } from 'gq-jobs';

interface Jobs {
  resize: { payload: { width: number }; result: string };
  cleanup: Record<never, never>;
}

export async function declarations(queue: Queue<Jobs>): Promise<string> {
  queue.work({ resize: async ({ payload }) => payload.width.toFixed(), cleanup: async () => {} });
  Queue.work<Jobs>([queue, new Queue()], { resize: ({ payload }) => payload.width.toFixed() });
  Queue.work([queue], { other: ({ payload }) => payload.anything });
  queue.work({
    resize: (job: WorkflowJob<{ width: number }>) => job.step('format', async () => job.payload.width.toFixed()),
  });
  queue.work({
    async cleanup(job) {
      const { jobs } = await job.children('all', [{ type: 'resize', payload: { width: 1 } }]);
      (await jobs[0]?.result()) satisfies string | undefined;
      job.checkpoint('cursor', 0) satisfies number;
      // @ts-expect-error the checkpoint may be missing
      job.checkpoint<number>('cursor') satisfies number;
      // @ts-expect-error the wait may time out
      (await job.waitFor<string>('approval', { timeoutMs: 1 })) satisfies string;
      // @ts-expect-error wrong payload
      await job.children('all', [{ type: 'resize', payload: { width: '1' } }]);
      // @ts-expect-error a child has no batch of its own
      await job.children('all', [{ type: 'cleanup', batch: 'mine' }]);
    },
  });
  await queue.enqueue('cleanup');
  await queue.enqueueMany([{ type: 'cleanup' }, { type: 'resize', payload: { width: 1 }, priority: 2 }]);
  await queue.schedules.put('nightly', { cron: '0 3 * * *', type: 'cleanup', skipIfOpen: true });
  // @ts-expect-error unknown type
  await queue.enqueue('crop');
  // @ts-expect-error missing payload
  await queue.enqueue('resize');
  // @ts-expect-error wrong payload
  await queue.enqueueMany([{ type: 'resize', payload: { width: '1' } }]);
  // @ts-expect-error wrong result
  queue.work({ resize: () => 1 });
  // @ts-expect-error two timings
  await queue.schedules.put('nightly', { cron: '0 3 * * *', everyMs: 1000, type: 'cleanup' });
  // @ts-expect-error a completion job has no id of its own
  await queue.batch().seal('cleanup', undefined, { id: 'mine' });
  return (await queue.enqueue('resize', { width: 1 })).result();
}
