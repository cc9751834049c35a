// The two systems behind one interface. Each turn has a new queue, and ends when the server has stored every completion.

import { setTimeout as sleep } from 'node:timers/promises';
import * as bullmq from 'bullmq';
import { Queue } from 'gq-jobs';

/**
 * @typedef {{ workers: number, concurrency: number }} Setting
 * @typedef {{ to: string, n: number }} Payload
 *
 * @typedef {object} Turn
 * @property {(payloads: Payload[]) => Promise<unknown>} enqueue
 * @property {(count: number, setting: Setting) => Promise<void>} work
 * @property {() => Promise<number>} completed
 * @property {() => Promise<void>} close
 *
 * @typedef {{ name: string, settings: Setting[], open(queue: string): Promise<Turn> }} System
 */

const BULK = 1_000;
const quiet = { info() {}, warn: console.error };

/**
 * @param {string} url
 * @returns {System}
 */
export function gq(url) {
  return {
    name: 'gq',
    settings: [1, 100].map((concurrency) => ({ workers: 1, concurrency })),
    async open(name) {
      const queue = new Queue(name, { urls: url, logger: quiet });
      await (await queue.enqueue('creates the queue')).cancel();
      const completed = async () => (await queue.counts()).completed;
      return {
        enqueue: (payloads) => queue.enqueueMany(payloads.map((payload) => ({ type: 'noop', payload }))),
        async work(count, { concurrency }) {
          let left = count;
          await new Promise((resolve) => {
            const noop = async () => {
              if (--left === 0) resolve(undefined);
            };
            queue.work({ noop }, { concurrency, handleSignals: false });
          });
          while ((await completed()) < count) await sleep(2);
        },
        completed,
        close: () => queue.close(),
      };
    },
  };
}

/**
 * @param {number} port
 * @returns {System}
 */
export function bull(port) {
  const connection = { host: '127.0.0.1', port, maxRetriesPerRequest: null };
  return {
    name: 'BullMQ',
    settings: [
      ...[20, 100, 300, 1_000].map((concurrency) => ({ workers: 1, concurrency })),
      ...[25, 100].map((concurrency) => ({ workers: 4, concurrency })),
    ],
    async open(name) {
      const queue = new bullmq.Queue(name, { connection });
      await queue.waitUntilReady();
      /** @type {bullmq.Worker[]} */
      const started = [];
      return {
        async enqueue(payloads) {
          // As on gq's side, the next bulk is prepared while one is in flight.
          let next = 0;
          const send = async () => {
            while (next < payloads.length) {
              const bulk = payloads.slice(next, next + BULK);
              next += BULK;
              await queue.addBulk(bulk.map((data) => ({ name: 'noop', data })));
            }
          };
          await Promise.all([send(), send()]);
        },
        work: (count, { workers, concurrency }) =>
          new Promise((resolve, reject) => {
            let left = count;
            while (started.length < workers) {
              const worker = new bullmq.Worker(name, async () => {}, { connection, concurrency });
              worker.on('error', reject).on('completed', () => --left === 0 && resolve());
              started.push(worker);
            }
          }),
        completed: () => queue.getCompletedCount(),
        async close() {
          await Promise.all(started.map((worker) => worker.close()));
          await queue.close();
        },
      };
    },
  };
}
