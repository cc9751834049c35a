// A small shop: server.ts takes orders, and worker.ts charges them and renders their invoices.

import { Queue } from 'gq-jobs';

export interface Order {
  id: string;
  cents: number;
}

export interface PaymentJobs {
  charge: { payload: Order; result: string };
}

export interface InvoiceJobs {
  render: { payload: Order; result: string };
}

export const payments = new Queue<PaymentJobs>('payments');
export const invoices = new Queue<InvoiceJobs>('invoices');
