// Drains all workers of the process on SIGTERM or SIGINT.

import { constants } from 'node:os';

const SIGNALS = ['SIGTERM', 'SIGINT'] as const;
/** The time for the application's own cleanup after its workers have stopped. */
const EXIT_MS = 5_000;

const stops = new Set<() => Promise<void>>();
let signalled = false;

/** Calls `stop` on a signal. Returns a function that undoes this. */
export function stopOnSignal(stop: () => Promise<void>): () => void {
  // Running first, the listener still finds those that the application added with `once`.
  if (stops.size === 0) for (const signal of SIGNALS) process.prependListener(signal, onSignal);
  stops.add(stop);
  return () => {
    stops.delete(stop);
    if (stops.size > 0) return;
    for (const signal of SIGNALS) process.off(signal, onSignal);
    signalled = false;
  };
}

function onSignal(signal: NodeJS.Signals): void {
  if (signalled) process.exit(128 + constants.signals[signal]);
  signalled = true;
  // A listener replaces the default exit. Without one of the application's, an open socket would keep the process alive.
  const exits = process.listenerCount(signal) === 1;
  void Promise.all([...stops].map((stop) => stop())).then(() => {
    if (exits) setTimeout(() => process.exit(), EXIT_MS).unref();
  });
}
