import type { Handlers } from 'gq-jobs';
import type { InvoiceJobs } from './queues.js';

export default {
  render: ({ payload }) => `Invoice ${payload.id}: ${payload.cents} cents`,
} satisfies Handlers<InvoiceJobs>;
