import { invalid } from '../checks.js';
import type { Logger } from '../logger.js';
import type { Executor } from './executor.js';
import type { Handlers, WorkflowJob } from './job.js';

/** Calls the handlers of an object, in this thread. */
export class LocalHandlers implements Executor {
  readonly types: readonly string[];
  readonly capacity = Infinity;
  readonly kills = false;
  readonly #byType: Map<string, (job: WorkflowJob) => unknown>;

  constructor(handlers: Handlers, logger: Logger) {
    this.#byType = byType(handlers, logger);
    this.types = [...this.#byType.keys()];
  }

  open(): void {}

  run({ job }: { job: WorkflowJob }): unknown {
    const handler = this.#byType.get(job.type);
    if (!handler) throw new Error(`This worker has no handler for the type '${job.type}'. Is this a job queue?`);
    void job.payload; // throws if it cannot be decoded, which must not happen halfway through the handler
    return handler(job);
  }

  async close(): Promise<void> {}
}

function byType(handlers: Handlers, logger: Logger): Map<string, (job: WorkflowJob) => unknown> {
  const entries = Object.entries(handlers);
  const methods = inheritedMethods(handlers);
  // A class's helper methods must not become job types that any producer can call.
  if (methods.length > 0) {
    logger.warn(`These methods of a class handle no jobs: ${methods.join(', ')}. Declare handlers as properties.`);
  }
  if (entries.length === 0) throw invalid('handlers', handlers, 'an object with a function for each job type');
  return new Map(
    entries.map(([type, handler]) => {
      if (typeof handler !== 'function') throw invalid(`handlers.${type}`, handler, 'a function');
      return [type, handler.bind(handlers)];
    }),
  );
}

function inheritedMethods(value: object): string[] {
  const prototype: object | null = Object.getPrototypeOf(value);
  if (!prototype || !Object.getPrototypeOf(prototype)) return [];
  const own = Object.entries(Object.getOwnPropertyDescriptors(prototype))
    .filter(([name, member]) => name !== 'constructor' && typeof member.value === 'function')
    .map(([name]) => name);
  return [...own, ...inheritedMethods(prototype)];
}
