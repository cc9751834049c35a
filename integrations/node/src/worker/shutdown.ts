// Drains all workers of the process on SIGTERM or SIGINT.

import { constants } from 'node:os';

const SIGNALS = ['SIGTERM', 'SIGINT'] as const;
/** The time for the application's own cleanup after its workers have stopped. */
const EXIT_MS = 5_000;
/** A signal that follows the first within this time is a copy: wrappers forward what their process group received. */
const COPY_MS = 1_000;
/** Marks the listeners of every copy of this package. */
const OURS = Symbol.for('gq-jobs.signal-listener');

const stops = new Set<() => Promise<void>>();
let drain: { signalledAt: number; stopped: Promise<unknown>; exits: boolean } | undefined;

/** Calls `stop` on a signal. Returns a function that undoes this. */
export function stopOnSignal(stop: () => Promise<void>): () => void {
  // Running first, the listener still finds those that the application added with `once`.
  if (stops.size === 0) for (const signal of SIGNALS) process.prependListener(signal, onSignal);
  stops.add(stop);
  return () => {
    stops.delete(stop);
    if (stops.size > 0) return;
    // An application that handles the signal may raise it again to exit, which must then work.
    if (drain?.exits) ignoreSignalsFor(drain.signalledAt + COPY_MS - performance.now());
    for (const signal of SIGNALS) process.off(signal, onSignal);
    drain = undefined;
  };
}

function ignoreSignalsFor(ms: number): void {
  if (ms <= 0) return;
  const ignore = Object.assign(() => {}, { [OURS]: true });
  for (const signal of SIGNALS) {
    process.on(signal, ignore);
    setTimeout(() => process.off(signal, ignore), ms).unref();
  }
}

function onSignal(signal: NodeJS.Signals): void {
  const now = performance.now();
  if (drain && now - drain.signalledAt >= COPY_MS) process.exit(128 + constants.signals[signal]);
  drain ??= { signalledAt: now, stopped: Promise.all([...stops].map((stop) => stop())), exits: false };
  // A listener replaces the default exit. Without one of the application's, an open socket would keep the process alive.
  if (drain.exits || applicationHandles(signal)) return;
  drain.exits = true;
  void drain.stopped.then(() => setTimeout(() => process.exit(), EXIT_MS).unref());
}
Object.assign(onSignal, { [OURS]: true });

/** The package signal-exit, which many libraries load, also listens, but exits only if no other listener exists. */
function applicationHandles(signal: NodeJS.Signals): boolean {
  const emitters = [
    Reflect.get(globalThis, Symbol.for('signal-exit emitter')),
    Reflect.get(process, '__signal_exit_emitter__'),
  ];
  const passive = emitters.reduce((sum, emitter) => sum + (Number(emitter?.count) || 0), 0);
  return process.listeners(signal).filter((listener) => !(OURS in listener)).length > passive;
}
