// An error that stops a workflow rejects all of its calls, and with them every promise that the handler has derived from
// one, such as that of an async function which it awaits later or never. Node.js would exit because of such a promise,
// and only a listener of the process can prevent that.

/** Copies of this package share one listener, because each would otherwise take the other for the application's. */
const GUARD = Symbol.for('gq-jobs.unhandled');

interface Guard {
  excused: WeakSet<object>;
  listener(reason: unknown): void;
}

/** Keeps a rejection with this error from ending the process. */
export function excuse(error: Error): Error {
  const shared = globalThis as { [GUARD]?: Guard };
  shared[GUARD] ??= newGuard();
  const { excused, listener } = shared[GUARD];
  excused.add(error);
  if (!process.listeners('unhandledRejection').includes(listener)) process.on('unhandledRejection', listener);
  return error;
}

function newGuard(): Guard {
  const excused = new WeakSet<object>();
  const listener = (reason: unknown) => {
    if (excused.has(reason as object) || process.listenerCount('unhandledRejection') > 1) return;
    // Node.js must treat any other rejection as if there were no listener.
    process.off('unhandledRejection', listener);
    void Promise.reject(reason);
  };
  return { excused, listener };
}
