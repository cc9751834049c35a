// Measures both systems in alternating turns. run.sh starts the servers and passes the arguments.

import assert from 'node:assert/strict';
import { bull, gq } from './systems.js';

/** @import { Setting, System } from './systems.js' */

const [url = '', redisPort, jobs, turns] = process.argv.slice(2);
const WARM_UP_TURNS = 2;
let queues = 0;

/**
 * Returns jobs per second.
 * @param {System} system
 * @param {Setting} setting
 * @param {string} phase
 */
async function measure(system, setting, phase, count = Number(jobs)) {
  const turn = await system.open(`bench-${++queues}`);
  const payloads = Array.from({ length: count }, (_, n) => ({ to: 'ada@example.com', n }));
  const startedAt = performance.now();
  await turn.enqueue(payloads);
  const enqueuedAt = performance.now();
  await turn.work(count, setting);
  const rates = { enqueue: rate(count, enqueuedAt - startedAt), work: rate(count, performance.now() - enqueuedAt) };
  assert.equal(await turn.completed(), count);
  await turn.close();
  const label = `${phase.padEnd(8)} ${system.name.padEnd(6)} ${describe(setting)}`;
  console.error(`${label}: worked off ${rates.work}/s, enqueued ${rates.enqueue}/s`);
  return rates;
}

/** @param {System} system */
async function bestSetting(system) {
  const [first] = system.settings;
  assert.ok(first);
  const middle = system.settings[system.settings.length >> 1] ?? first;
  for (let turn = 0; turn < WARM_UP_TURNS; turn++) await measure(system, middle, 'warm-up');
  let best = { setting: first, work: 0 };
  for (const setting of system.settings) {
    const { work } = await measure(system, setting, 'tuning', Number(jobs) >> 1);
    if (work > best.work) best = { setting, work };
  }
  return best.setting;
}

/** @type {(count: number, ms: number) => number} */
const rate = (count, ms) => Math.round((1_000 * count) / ms);

/** @param {Setting} setting */
const describe = ({ workers, concurrency }) => `${workers} x ${concurrency}`;

/** @param {number[]} values */
function median(values) {
  const sorted = values.toSorted((a, b) => a - b);
  return (Number(sorted[(sorted.length - 1) >> 1]) + Number(sorted[sorted.length >> 1])) / 2;
}

/** @param {number[]} values */
const summarize = (values) => `${median(values)} (${Math.min(...values)} to ${Math.max(...values)})`;

/** @param {System} system */
async function prepare(system) {
  /** @type {Record<'work' | 'enqueue', number[]>} */
  const rates = { work: [], enqueue: [] };
  return { system, setting: await bestSetting(system), ...rates };
}

const ours = await prepare(gq(url));
const theirs = await prepare(bull(Number(redisPort)));
for (let turn = 1; turn <= Number(turns); turn++) {
  for (const side of turn % 2 === 1 ? [ours, theirs] : [theirs, ours]) {
    const { work, enqueue } = await measure(side.system, side.setting, `turn ${turn}`);
    side.work.push(work);
    side.enqueue.push(enqueue);
  }
}

console.log(`Jobs per second, as medians and ranges of ${turns} turns of ${jobs} jobs:\n`);
console.log('| System | Workers x concurrency | Working off a backlog | Bulk enqueue |\n|---|---|---|---|');
for (const { system, setting, work, enqueue } of [ours, theirs]) {
  console.log(`| ${system.name} | ${describe(setting)} | ${summarize(work)} | ${summarize(enqueue)} |`);
}
/** @param {'work' | 'enqueue'} phase */
const ratio = (phase) => (median(ours[phase]) / median(theirs[phase])).toFixed(2);
console.log(`| gq / BullMQ | | ${ratio('work')} | ${ratio('enqueue')} |`);
