import { segment } from '../checks.js';
import type { Encoder } from '../encoder.js';
import { JobCancelledError } from '../errors.js';
import type { HandleEndpoint } from '../job-handle.js';
import { Limiter } from '../limiter.js';
import type { EncodedJob } from '../new-job.js';
import type * as wire from '../wire.js';
import type { WorkflowHost } from '../workflow/workflow.js';
import { unpack } from './packed-error.js';
import type { Call, FromChild, Reply } from './protocol.js';

interface Link {
  signal: AbortSignal;
  send(message: FromChild): Promise<unknown>;
  /** Receives the number of the attempt after each save. */
  counted(attempt: number): void;
}

/** Numbers the calls of all jobs, so that a late reply cannot be taken for that of a later job's call. */
let lastId = 0;

/** Connects a workflow in a child to its queue through the worker, which has the connections and the lease. */
export class RemoteHost implements WorkflowHost {
  readonly endpoint: HandleEndpoint;
  readonly #link: Link;
  readonly #pending = new Map<number, (reply: Reply) => void>();
  #closed = false;

  constructor(queue: string, encoder: Encoder | undefined, link: Link) {
    this.#link = link;
    this.endpoint = {
      path: `/queues/${segment('name', queue)}`,
      encoder,
      jobCalls: new Limiter(),
      jobWaits: new Limiter(),
      // The worker sets the deadline, because it has another clock.
      deadline: () => Infinity,
      send: ({ deadline: _, signal, ...request }) => this.#call({ request }, signal),
    };
  }

  throwIfAborted(): void {
    this.#link.signal.throwIfAborted();
  }

  async save(step: wire.NewStep): Promise<wire.Step> {
    const saved = await this.#call<{ step: wire.Step; attempt: number }>({ step });
    this.#link.counted(saved.attempt);
    return saved.step;
  }

  enqueue(children: EncodedJob[]): Promise<void> {
    return this.#call({ children });
  }

  receive(reply: Reply): void {
    this.#pending.get(reply.id)?.(reply);
  }

  /** The worker would attribute a later call to the child's next job. */
  close(): void {
    this.#closed = true;
  }

  async #call<Value>(call: Call, signal?: AbortSignal): Promise<Value> {
    if (this.#closed) throw new JobCancelledError('The attempt has ended.');
    signal?.throwIfAborted();
    const id = ++lastId;
    let abort = () => {};
    try {
      return await new Promise<Value>((resolve, reject) => {
        abort = () => reject(signal?.reason);
        signal?.addEventListener('abort', abort);
        this.#pending.set(id, ({ value, error }) => (error ? reject(unpack(error)) : resolve(value as Value)));
        this.#link.send({ gq: 'call', id, call }).catch(reject);
      });
    } finally {
      this.#pending.delete(id);
      signal?.removeEventListener('abort', abort);
    }
  }
}
