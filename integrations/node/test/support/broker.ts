import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { after, before, type TestContext } from 'node:test';
import { type AnyJobs, type JobHandle, type JobStatus, Queue, type QueueOptions, type Worker } from 'gq-jobs';
import { TestQueue } from 'gq-jobs/testing';
import { eventually, HOME, PORT_OFFSET, Process } from './processes.js';

export const URL = `http://127.0.0.1:${8081 + PORT_OFFSET}`;
export const BOOTSTRAP = { GQ_BOOTSTRAP: `127.0.0.1:${9092 + PORT_OFFSET}` };

export async function startBroker(settings: string[] = []): Promise<Process> {
  const flags = settings.flatMap((setting) => ['--set', setting]);
  const dir = mkdtempSync('broker-');
  const broker = new Process(`${HOME}/bin/gq`, ['dev', '--dir', dir, '--port-offset', `${PORT_OFFSET}`, ...flags]);
  const failed = broker.exited.then(() => assert.fail(`The broker has exited: ${broker.stdout}${broker.stderr}`));
  await Promise.race([broker.printed('/console/'), failed]);
  return broker;
}

/** Runs a broker for the tests of the file. */
export function useBroker(): void {
  let broker: Process;
  before(async () => {
    broker = await startBroker();
  });
  after(() => broker.kill('SIGTERM'));
}

// biome-ignore lint/suspicious/noExplicitAny: the tests assert on the responses.
export async function rest(method: string, path: string, body?: object, url = URL): Promise<any> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${url}/api/v1${path}`, { method, headers, body: JSON.stringify(body) });
  const text = await response.text();
  assert.ok(response.ok, text);
  return text && JSON.parse(text);
}

let queues = 0;

/** Returns a client that collects its log, and is closed after the test. */
export function connect<Jobs = AnyJobs>(t: TestContext, name: string, options: QueueOptions = {}) {
  const log: string[] = [];
  const logger = { info: (line: string) => log.push(line), warn: (line: string) => log.push(line) };
  const queue = new Queue<Jobs>(name, { urls: URL, logger, ...options });
  t.after(() => queue.close());
  return Object.assign(queue, { log });
}

/** Creates a queue with one partition, whose order is predictable, and with short retries. */
export async function newQueue<Jobs = AnyJobs>(t: TestContext, settings: object = {}, options?: QueueOptions) {
  const name = `queue-${++queues}`;
  await rest('PUT', `/queues/${name}`, { jobs: true, partitions: 1, settings: { retry_first_ms: 10, ...settings } });
  return connect<Jobs>(t, name, options);
}

export function testQueue(t: TestContext): TestQueue {
  const queue = new TestQueue('jobs', { logger: { info() {}, warn() {} } });
  t.after(() => queue.close());
  return queue;
}

/** For the tests of what both kinds of queue must do alike. */
export const QUEUES: [string, (t: TestContext) => Queue | Promise<Queue>][] = [
  ['a broker', newQueue],
  ['a test queue', testQueue],
];

/** Returns the job's status once it is parked for that step. */
export function waitingFor(job: JobHandle, step: string): Promise<JobStatus> {
  return eventually(() => job.status().then((status) => (status?.waitingFor?.name === step ? status : undefined)));
}

export async function collect<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const all = [];
  for await (const item of items) all.push(item);
  return all;
}

export function range(length: number): number[] {
  return Array.from({ length }, (_, index) => index);
}

/** A promise that the test resolves. */
export function gate(): Promise<void> & { open(): void } {
  let open = () => {};
  const opened = new Promise<void>((resolve) => {
    open = resolve;
  });
  return Object.assign(opened, { open });
}

/** Returns a list that receives a line for each of the worker's events. */
export function recordEvents(worker: Worker): string[] {
  const events: string[] = [];
  worker
    .on('started', () => events.push('started'))
    .on('completed', (_, result) => events.push(`completed ${result}`))
    .on('failed', (_, error) => events.push(`failed ${(error as Error).name}`))
    .on('snoozed', (_, delayMs) => events.push(`snoozed ${delayMs}`))
    .on('waiting', (_, step) => events.push(`waiting ${step.name}`))
    .on('released', () => events.push('released'));
  return events;
}
