import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

export const HOME = String(process.env.GQ_HOME);
export const PORT_OFFSET = Number(process.env.PORT_OFFSET);

/** Polls until the probe returns something truthy. A probe that throws has not succeeded yet. */
export async function eventually<Value>(probe: () => Value | Promise<Value>): Promise<NonNullable<Value>> {
  const deadline = Date.now() + 90_000;
  let cause: unknown;
  while (Date.now() < deadline) {
    try {
      const value = await probe();
      if (value) return value;
    } catch (error) {
      cause = error;
    }
    await sleep(50);
  }
  throw new Error(`The condition never held: ${probe}`, { cause });
}

export class Process {
  readonly child: ChildProcess;
  readonly exited: Promise<number | null>;
  stdout = '';
  stderr = '';

  constructor(command: string, args: string[], env: NodeJS.ProcessEnv = {}, input = '') {
    this.child = spawn(command, args, {
      env: { ...process.env, ...env },
      stdio: [input ? 'pipe' : 'ignore', 'pipe', 'pipe'],
    });
    this.child.stdin?.end(input);
    this.child.stdout?.on('data', (data) => {
      this.stdout += data;
    });
    this.child.stderr?.on('data', (data) => {
      this.stderr += data;
    });
    this.exited = once(this.child, 'close').then(([code]) => code);
  }

  async printed(text: string): Promise<void> {
    await eventually(() => (this.stdout + this.stderr).includes(text));
  }

  kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<number | null> {
    this.child.kill(signal);
    return this.exited;
  }
}

/** A process whose parent has died can remain a zombie. */
export function isAlive(pid: number): boolean {
  return /^\s*[^Z\s]/.test(spawnSync('ps', ['-o', 'stat=', '-p', `${pid}`], { encoding: 'utf8' }).stdout);
}

/** Runs a program of the clone, and returns its output. */
export async function run(program: string, args: string[], env?: NodeJS.ProcessEnv, input?: string): Promise<string> {
  const started = new Process(`${HOME}/${program}`, args, env, input);
  if ((await started.exited) !== 0) throw new Error(`${program} ${args.join(' ')}: ${started.stdout}${started.stderr}`);
  return started.stdout;
}

/** Starts support/worker.ts. */
export function spawnWorker(urls: string, queue: string, options: object = {}): Process {
  return new Process(process.execPath, ['support/worker.js', queue, JSON.stringify(options)], { GQ_HTTP_URL: urls });
}
