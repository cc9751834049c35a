// The program of a child process or thread. It loads a module's handlers, and runs one job at a time.

import { AsyncResource } from 'node:async_hooks';
import { parentPort } from 'node:worker_threads';
import { invalid } from '../checks.js';
import { completionOf } from '../codec.js';
import type { Encoder } from '../encoder.js';
import { LocalHandlers } from '../worker/handlers.js';
import { type Middleware, overtakenError, wrap } from '../worker/hooks.js';
import { RunningJob } from '../worker/running-job.js';
import { Workflow } from '../workflow/workflow.js';
import { endWithParent } from './orphan.js';
import { pack, unpack } from './packed-error.js';
import { type FromChild, IN_CHILD, type ToChild } from './protocol.js';
import { RemoteHost } from './remote-host.js';

const PROGRESS_WINDOW_MS = 100;
const PROGRESS_BURST = 10;

const [moduleUrl = '', parentPid] = process.argv.splice(2);
const inbox: { on(event: 'message', listener: (message: ToChild) => void): unknown } = parentPort ?? process;
let controller = new AbortController();
let host: RemoteHost | undefined;

/** Resolves once the message has left, so that it arrives even if the process dies next. */
function send(message: FromChild): Promise<unknown> {
  return new Promise((resolve) =>
    parentPort ? resolve(parentPort.postMessage(message)) : process.send?.(message, resolve),
  );
}

async function load(): Promise<{ handlers: LocalHandlers; middleware: Middleware[]; encoder?: Encoder }> {
  const namespace = await import(moduleUrl);
  // The exports of a CommonJS module arrive as the default export.
  const exported = typeof namespace.default?.default === 'object' ? namespace.default : namespace;
  const { default: handlers, middleware = [], encoder } = exported;
  if (typeof handlers !== 'object' || handlers === null) {
    throw invalid('the default export', handlers, 'an object with a function for each job type');
  }
  if (!Array.isArray(middleware)) throw invalid('the export middleware', middleware, 'an array of functions');
  const log = (message: string) => void send({ gq: 'log', message });
  return { handlers: new LocalHandlers(handlers, { info: log, warn: log }), middleware, encoder };
}

/** Sends progress without a timer where it can, because none fires while the handler computes. */
function progressReporter(): { report(progress: string): void; close(): void } {
  let [windowAt, sent, latest, closed] = [-Infinity, 0, '', false];
  let timer: NodeJS.Timeout | undefined;
  const report = (progress: string) => {
    if (closed) return;
    latest = progress;
    const now = performance.now();
    if (now - windowAt >= PROGRESS_WINDOW_MS) [windowAt, sent] = [now, 0];
    if (sent++ < PROGRESS_BURST) {
      void send({ gq: 'progress', progress });
      return;
    }
    if (timer) return;
    timer = setTimeout(() => {
      timer = undefined;
      report(latest);
    }, PROGRESS_WINDOW_MS);
  };
  const close = () => {
    closed = true;
  };
  return { report, close };
}

async function main(): Promise<void> {
  const loading = load();
  const run = async ({ queue, encodes, item }: Extract<ToChild, { gq: 'run' }>) => {
    controller = new AbortController();
    const { signal } = controller;
    const { report, close } = progressReporter();
    const { handlers, middleware, ...loaded } = await loading;
    const encoder = encodes ? loaded.encoder : undefined;
    await send({ gq: 'started' });
    const counted = (attempt: number) => {
      job.attempt = attempt;
    };
    host = new RemoteHost(queue, encoder, { signal, send, counted });
    const workflow = new Workflow(host, item.steps);
    const job = new RunningJob({ name: queue, encoder }, item, { signal, workflow, report });
    try {
      const handler = () => workflow.run(() => handlers.run({ job }));
      const call = () => workflow.run(() => wrap(middleware, job, handler, () => controller.abort(overtakenError())));
      const result = await new AsyncResource('gq.job').runInAsyncScope(call);
      void send({ gq: 'returned', completion: completionOf(result, encoder) });
    } catch (error) {
      void send({ gq: 'threw', error: pack(error), halted: workflow.haltedBy(error) });
    }
    workflow.close();
    host.close();
    close();
  };
  inbox.on('message', (message: ToChild) => {
    if (message.gq === 'run') void run(message);
    else if (message.gq === 'abort') controller.abort(unpack(message.reason));
    else if (message.gq === 'reply') host?.receive(message);
    else process.exit(0);
  });
  const { handlers, encoder } = await loading;
  await send({ gq: 'ready', types: handlers.types, encodes: encoder !== undefined });
}

Object.assign(globalThis, { [IN_CHILD]: true });
if (!parentPort) endWithParent(Number(parentPid));
process.on('uncaughtExceptionMonitor', (error) => void send({ gq: 'crashing', error: pack(error) }));
main().catch(async (error) => {
  await send({ gq: 'crashing', error: pack(error) });
  process.exit(1);
});
