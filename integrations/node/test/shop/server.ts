import type { AddressInfo } from 'node:net';
import express from 'express';
import { invoices, payments } from './queues.js';

const app = express().use(express.json());

app.put('/orders/:id', async ({ params: { id }, body }, response) => {
  await payments.enqueue('charge', { id, cents: body.cents }, { id: `charge-${id}` });
  response.sendStatus(202);
});

app.get('/orders/:id/invoice', async ({ params: { id } }, response) => {
  const invoice = await payments.job(`charge-${id}`).result();
  response.send(await invoices.job(invoice).result());
});

const server = app.listen(0, '127.0.0.1', () => console.log(`port ${(server.address() as AddressInfo).port}`));
process.once('SIGTERM', () => server.close(() => Promise.all([payments.close(), invoices.close()])));
