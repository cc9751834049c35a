import { fork } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { FromChild, ToChild } from './protocol.js';

/** A child process or thread that runs child-main. */
export interface Spawned {
  send(message: ToChild): void;
  kill(): void;
}

export interface SpawnListener {
  message(message: FromChild): void;
  /** Called once, after the last message. The description completes the sentence "The process ...". */
  ended(description: string): void;
}

const GROUPS = process.platform !== 'win32';

export function spawnProcess(module: string, listener: SpawnListener): Spawned {
  // In a process group of its own, the child does not receive a Ctrl-C, and its own children can be killed with it.
  const child = fork(mainFile(), [module, String(process.pid)], {
    detached: GROUPS,
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  const kill = () => {
    try {
      if (child.pid !== undefined) process.kill(GROUPS ? -child.pid : child.pid, 'SIGKILL');
    } catch {
      // Nothing is left of the group.
    }
  };
  let failure: Error | undefined;
  child.on('message', listener.message);
  child.on('error', (error) => {
    failure = error;
  });
  if (GROUPS) child.on('exit', kill);
  child.on('close', (code, signal) => {
    if (failure) listener.ended(`failed: ${failure.message}`);
    else listener.ended(signal ? `was killed by ${signal}` : `exited with code ${code}`);
  });
  // A message can only fail if the child has died, which 'close' reports.
  return { send: (message) => child.connected && child.send(message, () => {}), kill };
}

export function spawnThread(module: string, listener: SpawnListener): Spawned {
  const thread = new Worker(mainFile(), { argv: [module] });
  let failure: string | undefined;
  thread.on('message', listener.message);
  thread.on('error', (error) => {
    failure = `failed: ${error?.message}`;
  });
  thread.on('exit', (code) => listener.ended(failure ?? `exited with code ${code}`));
  return { send: (message) => thread.postMessage(message), kill: () => void thread.terminate() };
}

function mainFile(): string {
  // A bundle lacks the file, and as an ES module also __dirname.
  const file = typeof __dirname === 'string' ? join(__dirname, 'child-main.js') : undefined;
  if (file && existsSync(file)) return file;
  throw new Error('The files of gq-jobs are missing. If the application is bundled, leave gq-jobs external.');
}
