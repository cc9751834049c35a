// Drains all workers of the process on SIGTERM or SIGINT.

import { constants } from 'node:os';

const SIGNALS = ['SIGTERM', 'SIGINT'] as const;
/** The time for the application's own cleanup after its workers have stopped. */
const EXIT_MS = 5_000;
/** A signal that follows the first within this time is a copy: wrappers forward what their process group received. */
const COPY_MS = 1_000;

const stops = new Set<() => Promise<void>>();
let signalledAt: number | undefined;

/** Calls `stop` on a signal. Returns a function that undoes this. */
export function stopOnSignal(stop: () => Promise<void>): () => void {
  // Running first, the listener still finds those that the application added with `once`.
  if (stops.size === 0) for (const signal of SIGNALS) process.prependListener(signal, onSignal);
  stops.add(stop);
  return () => {
    stops.delete(stop);
    if (stops.size > 0) return;
    for (const signal of SIGNALS) process.off(signal, onSignal);
    if (signalledAt !== undefined) ignoreSignalsFor(signalledAt + COPY_MS - performance.now());
    signalledAt = undefined;
  };
}

function ignoreSignalsFor(ms: number): void {
  if (ms <= 0) return;
  const ignore = () => {};
  for (const signal of SIGNALS) {
    process.on(signal, ignore);
    setTimeout(() => process.off(signal, ignore), ms).unref();
  }
}

function onSignal(signal: NodeJS.Signals): void {
  if (signalledAt !== undefined) {
    if (performance.now() - signalledAt >= COPY_MS) process.exit(128 + constants.signals[signal]);
    return;
  }
  signalledAt = performance.now();
  // A listener replaces the default exit. Without one of the application's, an open socket would keep the process alive.
  const exits = process.listenerCount(signal) === 1;
  void Promise.all([...stops].map((stop) => stop())).then(() => {
    if (exits) setTimeout(() => process.exit(), EXIT_MS).unref();
  });
}
