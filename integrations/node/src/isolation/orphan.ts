import { Worker } from 'node:worker_threads';
import { plainThread } from '../plain-thread.js';

const WATCHDOG = `
  const { workerData: parent } = require('node:worker_threads');
  setInterval(() => process.ppid === parent || process.kill(-process.pid, 'SIGKILL'), 200);
`;

/** Leaves the end of this child process to its parent, and ends it and its own children if the parent dies. */
export function endWithParent(parentPid: number): void {
  // A process manager may signal every process of the service, but the running job is to be drained.
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => {});
  // Windows ends a child that is not detached with its parent.
  if (process.platform === 'win32') return;
  process.on('disconnect', () => process.kill(-process.pid, 'SIGKILL'));
  // A handler that computes receives no event, so a thread watches too.
  new Worker(WATCHDOG, { ...plainThread(), eval: true, workerData: parentPid }).unref();
}
