import assert from 'node:assert/strict';
import { audit } from './audit.js';
import { enter, leave, page, see } from './browser.js';
import { MARKUP } from './seed.js';

/** @typedef {[name: string, view: string, text: string]} Screen */

/** The screens of the seeded cluster. @type {Screen[]} */
export const SCREENS = [
  ['topics', 'topics', 'partner.imports'],
  ['messages', 'topics/orders?key=customer-107', 'A-48001'],
  ['messages-unusual', 'topics/partner.imports', MARKUP],
  ['topic-settings', 'topics/orders?tab=settings', 'retention_ms'],
  ['topic-rates', 'topics/orders?tab=readers', 'fraud-detection'],
  ['topic-half-messages', 'topics/orders?tab=half', 'No undecided half messages'],
  ['topic-partitions', 'topics/orders?tab=partitions', 'Leader'],
  ['topic-tiering', 'topics/orders?tab=tiering', 'Local start'],
  ['record', 'topics/orders/records/0/7', 'application/json'],
  ['groups', 'groups', MARKUP],
  ['group', 'groups/search-indexer', 'Stop the consumers'],
  ['no-transactions', 'transactions', 'No transactions in progress'],
  ['no-routes', 'routes', 'No routes'],
  ['no-exchanges', 'exchanges', 'No exchanges'],
  ['no-temporary-queues', 'exchanges?tab=temporary', 'No temporary queues'],
  ['queues', 'queues', 'webhooks'],
  ['queue', 'queues/webhooks', MARKUP],
  ['dead-letters', 'queues/webhooks?tab=dead', MARKUP],
  ['job-queues', 'jobs', 'emails'],
  ['jobs', 'jobs/emails', MARKUP],
  ['job', 'jobs/emails/receipt-1041', 'SMTP 421'],
  ['jobs-of-batch', 'jobs/imports', 'Waits for batch'],
  ['job-failed', 'jobs/imports/page-3', 'in import_row'],
  ['job-large-result', 'jobs/imports/page-1', 'Show all'],
  ['job-dropped-result', 'jobs/imports/page-2', 'was not stored'],
  ['batch', 'jobs/imports/batches/catalog-2027-01', 'page-5'],
  ['waiting-jobs', 'jobs/workflows', 'Waits for signal'],
  ['job-signal', 'jobs/workflows/refund-7', 'Waiting for the signal “approval”'],
  ['job-sleep', 'jobs/workflows/trial-3', 'the sleep “trial period”'],
  ['job-children', 'jobs/workflows/album-9', 'Waiting for the children “resize”'],
  ['job-superseded', 'jobs/workflows/reindex-1', 'took its place'],
  ['job-debounced', 'jobs/workflows/reindex-2', 'Debouncing'],
  ['schedules-with-runs', 'schedules/imports', 'After batch'],
  ['scheduled-topics', 'schedules', 'emails'],
  ['schedules', 'schedules/emails', MARKUP],
  ['brokers', 'brokers', 'Broker 3'],
  ['broker', 'brokers/2?q=logging', 'Alive'],
  ['partitions', 'partitions', 'orders/2'],
  ['no-moves', 'moves', 'No replicas are moving'],
  ['connections', 'connections', 'gRPC'],
  ['doctor', 'doctor', 'Clocks'],
  ['security-without-login', 'security', 'Log in to manage security'],
  ['overview', '', 'Produced'],
];

/** The screens of a new, enforced broker, as its superuser sees them. @type {Screen[]} */
export const SECURED_SCREENS = [
  ['users', 'security', 'Superuser'],
  ['superuser', 'security/users/admin', 'A superuser needs none.'],
  ['no-tokens', 'security?tab=tokens', 'No tokens'],
  ['no-issuers', 'security?tab=issuers', 'No issuers'],
  ['no-acls', 'security?tab=acls', 'No ACLs yet'],
  ['no-quotas', 'security?tab=quotas', 'No quotas'],
  ['no-tenants', 'security?tab=tenants', 'No tenants'],
  ['logins', 'security?tab=audit', 'Success'],
  ['enforced-mode', 'security?tab=mode', 'Current mode'],
  ['own-account', 'account', 'You are logged in as admin'],
];

/** Runs an action, and describes those of its requests that fail. @param {() => Promise<unknown>} action */
export async function failedRequests(action) {
  /** @type {import('playwright-core').Request[]} */
  const requests = [];
  const record = requests.push.bind(requests);
  page.on('request', record);
  try {
    await action();
  } finally {
    page.off('request', record);
  }
  const failures = [];
  for (const request of requests) {
    const response = await request.response();
    const outcome = response?.status() ?? request.failure()?.errorText;
    // The console aborts the requests whose results it no longer needs.
    const failed = response ? response.status() >= 400 : outcome !== 'net::ERR_ABORTED';
    if (failed) failures.push(`${outcome} ${new URL(request.url()).pathname}`);
  }
  return failures;
}

/** Opens a screen, and checks its text, requests and layout. @param {Screen} screen @param {string} [base] */
export async function checkScreen([name, view, text], base) {
  await leave(base);
  const failures = await failedRequests(async () => {
    await enter(view, base);
    await see(text, page.getByRole('main'));
    await audit(name);
  });
  assert.deepEqual(failures, []);
}
