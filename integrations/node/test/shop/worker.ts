import { invoices, payments } from './queues.js';

payments
  .work(
    {
      async charge({ payload, attempt }) {
        if (payload.cents % 10 === 0 && attempt === 1) throw new Error('The bank is busy.');
        return (await invoices.enqueue('render', payload, { id: `render-${payload.id}` })).id;
      },
    },
    { concurrency: 10 },
  )
  .on('completed', ({ id }) => console.log(`completed ${id}`));

invoices.work(new URL('./render.js', import.meta.url), { concurrency: 1, timeoutMs: 30_000 });
