import { readFileSync, rmSync } from 'node:fs';
import { rest } from './broker.js';
import { PORT_OFFSET, run } from './processes.js';

export const urlOf = (node: number) => `http://127.0.0.1:${8080 + node + PORT_OFFSET}`;

/** Runs the body against three brokers, in a folder that check.sh also cleans up. */
export async function withCluster(body: () => Promise<void>): Promise<void> {
  rmSync('cluster', { recursive: true, force: true });
  await run('scripts/start-cluster.sh', ['--dir', 'cluster', '--port-offset', `${PORT_OFFSET}`]);
  try {
    await body();
  } finally {
    await run('scripts/stop-cluster.sh', ['--dir', 'cluster']);
  }
}

/** Returns the leader of partition 0, which has the most duties, and addresses that make a client start with it. */
export async function leaderOf(queue: string): Promise<{ node: number; urls: string; kill(): void }> {
  const { items } = await rest('GET', `/partitions?topic=${queue}`);
  const node: number = items.find(({ partition }: { partition: number }) => partition === 0).leader;
  const pid = Number.parseInt(readFileSync(`cluster/run/broker${node}.pid`, 'utf8'), 10);
  const urls = [node, ...[1, 2, 3].filter((other) => other !== node)].map(urlOf).join();
  return { node, urls, kill: () => process.kill(pid, 'SIGKILL') };
}
