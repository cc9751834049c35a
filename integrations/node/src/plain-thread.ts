import type { WorkerOptions } from 'node:worker_threads';

/** The options of a thread that does not run the application's preloaded modules, such as its monitoring agent. */
export function plainThread(): WorkerOptions {
  return { execArgv: [], env: { ...process.env, NODE_OPTIONS: '' } };
}
