import { execFile, spawn } from 'node:child_process';
import { openSync, readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { apiAt } from '#console/lib/api.js';

const { CONSOLE_HOME, CONSOLE_DIR, CONSOLE_PORT_OFFSET } = process.env;
if (!CONSOLE_HOME || !CONSOLE_DIR) throw new Error('Run these tests with tests/console/check.sh.');

export const HOME = CONSOLE_HOME;
export const DIR = CONSOLE_DIR;
export const PORT_OFFSET = Number(CONSOLE_PORT_OFFSET);
export const SHORT = process.env.CONSOLE_SHORT === 'true';
export const TIMEOUT_MS = Number(process.env.CONSOLE_TIMEOUT_MS ?? 60_000);

export const origin = (broker = 1) => `http://127.0.0.1:${8080 + PORT_OFFSET + broker}`;
export const api = apiAt(`${origin()}/api/v1`);

const env = {
  ...process.env,
  PATH: `${CONSOLE_HOME}/bin:${process.env.PATH}`,
  GQ_BOOTSTRAP: `127.0.0.1:${9092 + PORT_OFFSET}`,
};

/** Runs a command line against the cluster and returns its output. @param {string} line @param {string} [input] */
export async function shell(line, input) {
  const running = promisify(execFile)('sh', ['-c', line], { env, cwd: DIR });
  running.child.stdin?.end(input);
  return (await running).stdout;
}

/** @type {(() => void)[]} */
const kills = [];
function killBackground() {
  for (const kill of kills.splice(0)) kill();
}
process.on('exit', killBackground);

/** Starts a command that ends with the tests at the latest. @param {string} line */
export function background(line) {
  const log = openSync(`${DIR}/logs/background.log`, 'a');
  const child = spawn('sh', ['-c', `exec ${line}`], { env, cwd: DIR, stdio: ['ignore', 'ignore', log] });
  const kill = () => child.kill('SIGKILL');
  child.unref();
  kills.push(kill);
  return kill;
}

/** Stops the cluster and every background command, so that a separate broker has the machine to itself. */
export async function stopAll() {
  killBackground();
  await shell(`"${HOME}/scripts/stop-cluster.sh" --dir . --timeout 0`);
}

/** @param {number} broker */
export const killBroker = (broker) =>
  process.kill(Number.parseInt(readFileSync(`${DIR}/run/broker${broker}.pid`, 'utf8'), 10), 'SIGKILL');

/** Repeats a check until it no longer throws. @template T @param {() => Promise<T>} check */
export async function eventually(check) {
  const deadline = Date.now() + TIMEOUT_MS;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > deadline) throw error;
      await setTimeout(100);
    }
  }
}
