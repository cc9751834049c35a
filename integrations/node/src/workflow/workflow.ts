import { checkNumber, checkOptions, invalid } from '../checks.js';
import { decodeValue, encodeValue } from '../codec.js';
import { GqError, JobCancelledError, JobWaiting, messageOf, PermanentError } from '../errors.js';
import { type HandleEndpoint, JobHandle } from '../job-handle.js';
import { ENQUEUE_OPTIONS, type EncodedJob, encodeJob, type NewJob } from '../new-job.js';
import type { StepId } from '../types.js';
import type * as wire from '../wire.js';
import { checkStepName, WAIT_MS_MAX } from './limits.js';
import type { Children } from './steps.js';
import { excuse } from './unhandled.js';

/** What connects a workflow to its queue. A call that fails stops the workflow, so it must do its own retries. */
export interface WorkflowHost {
  readonly endpoint: HandleEndpoint;
  /** Throws if the attempt has timed out or no longer belongs to its worker. */
  throwIfAborted(): void;
  /** Returns the step as it is stored. */
  save(step: wire.NewStep): Promise<wire.Step>;
  enqueue(children: EncodedJob[]): Promise<void>;
}

const REQUIREMENT = 'Steps require a job queue, and brokers of version 0.5.0 or later at feature level 5.';
const CHILD_OPTIONS = ENQUEUE_OPTIONS.filter((name) => name !== 'batch');

/**
 * Implements `Steps` for one attempt, in the thread of its handler.
 *
 * A wait, a mistake of the handler or a failed request halts it. From then on every new call throws the reason, the calls
 * in flight still finish, and the reason is the attempt's outcome whatever the handler returns or throws.
 */
export class Workflow {
  readonly #host: WorkflowHost;
  readonly #stored = new Map<string, wire.Step>();
  /** A lease lacks the list of steps if the cluster cannot store any. */
  readonly #supported: boolean;
  readonly #used = new Set<string>();
  /** These promises never reject. */
  readonly #inFlight = new Set<Promise<unknown>>();
  #lastCheckpoint: Promise<unknown> | undefined;
  #halt: Error | undefined;
  #closed = false;

  constructor(host: WorkflowHost, steps: readonly wire.Step[] | undefined) {
    this.#host = host;
    this.#supported = steps !== undefined;
    if (steps) for (const step of steps) this.#stored.set(labelOf(step), step);
  }

  /** Runs a handler, or the middleware around it, and returns or throws the outcome once no call is in flight. */
  async run(body: () => unknown): Promise<unknown> {
    const enclosing = this.#inFlight.size > 0 ? new Set(this.#inFlight) : undefined;
    let result: unknown;
    try {
      result = await body();
    } catch (error) {
      const failedFirst = !this.#halt;
      this.#closed = true; // the other branches of a Promise.all would otherwise continue
      await this.#finishCalls(enclosing);
      this.#closed = false;
      // A wait that was still being saved must not hide the failure.
      if (failedFirst && this.#halt instanceof JobWaiting) this.#halt = undefined;
      throw this.#halt ?? error;
    }
    if (this.#used.size > 0 || this.#inFlight.size > 0) await this.#finishCalls(enclosing);
    if (this.#halt) throw this.#halt;
    return result;
  }

  /** Rejects the calls of code that the handler has left running. */
  close(): void {
    this.#closed = true;
  }

  /** Returns the reason that counts, which is the first failure, or else the latest wait. */
  halt(reason: Error): Error {
    if (!this.#halt || this.#halt instanceof JobWaiting) this.#halt = reason;
    return excuse(this.#halt);
  }

  haltedBy(error: unknown): boolean {
    return this.#halt !== undefined && error === this.#halt;
  }

  step(name: string, run: () => unknown): Promise<unknown> {
    const id = { kind: 'step', name } as const;
    return this.#track(async () => {
      const stored = this.#begin(id, () => {
        if (typeof run !== 'function') throw invalid('run', run, 'a function');
      });
      if (stored) return this.#valueOf(stored);
      const startedAt = performance.now();
      let result: unknown;
      try {
        result = await run();
      } catch (error) {
        this.#used.delete(labelOf(id)); // nothing is stored, so the handler may try again
        throw error;
      }
      const duration_ms = Math.round(performance.now() - startedAt);
      return this.#valueOf(await this.#save({ ...id, value: this.#encode(id, result), duration_ms }));
    });
  }

  checkpoint(name: string, fallback?: unknown): unknown {
    const stored = this.#begin({ kind: 'checkpoint', name });
    const value = stored && this.#valueOf(stored);
    return value === undefined ? fallback : value;
  }

  setCheckpoint(name: string, value: unknown): Promise<void> {
    const id = { kind: 'checkpoint', name } as const;
    return this.#track(async () => {
      this.#begin(id);
      const step = { ...id, value: this.#encode(id, value) };
      const save = () => this.#save(step);
      // Concurrent requests could overtake each other, and leave an older value.
      this.#lastCheckpoint = this.#lastCheckpoint?.then(save) ?? save();
      await this.#lastCheckpoint;
    });
  }

  sleep(name: string, ms: number): Promise<unknown> {
    return this.#wait({ kind: 'sleep', name }, ms, () => checkNumber('ms', ms, 0, WAIT_MS_MAX));
  }

  waitFor(name: string, options: { timeoutMs: number }): Promise<unknown> {
    return this.#wait({ kind: 'signal', name }, options?.timeoutMs, () => {
      checkNumber('timeoutMs', options?.timeoutMs, 0, WAIT_MS_MAX);
      checkOptions(options, ['timeoutMs']);
    });
  }

  children(name: string, jobs: readonly NewJob[]): Promise<Children> {
    const id = { kind: 'children', name } as const;
    return this.#track(async () => {
      let step = this.#begin(id, () => {
        if (!Array.isArray(jobs)) throw invalid('jobs', jobs, 'an array');
      });
      if (!step || step.state === 'starting') await this.#enqueue(id, jobs);
      if (step?.state !== 'completed') step = await this.#await({ ...id, enqueued: true });
      const counts = step.batch_result as wire.BatchResult;
      const { endpoint } = this.#host;
      return {
        ...counts,
        jobs: jobs.map(({ key }, index) => new JobHandle(endpoint, `${counts.batch}-${index}`, key)),
      };
    });
  }

  /** The ids follow from the stored batch, so a later attempt adds only the children that are missing. */
  async #enqueue(id: StepId, jobs: readonly NewJob[]): Promise<void> {
    const { encoder } = this.#host.endpoint;
    const encoded = jobs.map((job, index) =>
      this.#check(`Job ${index} of ${labelOf(id)} is invalid`, () => {
        const { type, payload, ...options } = job;
        return encodeJob(type, payload, options, CHILD_OPTIONS, encoder);
      }),
    );
    const { batch } = await this.#save(id);
    const children = encoded.map((job, index) => ({ ...job, id: `${batch}-${index}`, batch }));
    await this.#host.enqueue(children).catch(this.#fail);
  }

  #wait(id: StepId, ms: number, checkArguments: () => void): Promise<unknown> {
    return this.#track(async () => {
      const stored = this.#begin(id);
      if (stored && stored.state !== 'waiting') return this.#valueOf(stored);
      // A stored wait has its deadline, and a time that the handler derives from a date may be negative by now.
      if (!stored) this.#check(`The arguments of ${labelOf(id)} are invalid`, checkArguments);
      return this.#valueOf(await this.#await({ ...id, timeout_ms: stored ? 0 : Math.ceil(ms) }));
    });
  }

  /** Returns the step only if it has ended. */
  async #await(request: wire.NewStep): Promise<wire.Step> {
    const step = await this.#save(request);
    if (step.state === 'waiting') throw this.halt(new JobWaiting({ kind: step.kind, name: step.name }));
    return step;
  }

  async #save(request: wire.NewStep): Promise<wire.Step> {
    const step = await this.#host.save(request).catch(this.#fail);
    this.#stored.set(labelOf(step), step);
    return step;
  }

  /** Checks that a call may start, and returns its step if that is stored. */
  #begin(id: StepId, checkArguments?: () => void): wire.Step | undefined {
    try {
      this.#host.throwIfAborted();
    } catch (error) {
      this.#fail(error);
    }
    if (this.#halt) throw this.#halt;
    if (this.#closed) throw excuse(new JobCancelledError('The attempt has ended, so no further step can start.'));
    this.#check(`The ${id.kind} call is invalid`, () => checkStepName(id.name));
    const label = labelOf(id);
    if (!this.#supported)
      this.#fail(new GqError('UNSUPPORTED_VERSION', `The job cannot store ${label}. ${REQUIREMENT}`));
    if (checkArguments) this.#check(`The arguments of ${label} are invalid`, checkArguments);
    if (id.kind !== 'checkpoint' && this.#used.has(label)) {
      this.#fail(new PermanentError(`The handler has used ${label} twice. Give each call a name of its own.`));
    }
    this.#used.add(label);
    return this.#stored.get(label);
  }

  #encode(id: StepId, value: unknown): string | undefined {
    const { encoder } = this.#host.endpoint;
    return this.#check(`The job cannot store ${labelOf(id)}`, () => encodeValue(value, encoder));
  }

  #valueOf(step: wire.Step): unknown {
    return decodeValue(step, this.#host.endpoint.encoder);
  }

  /** Fails the job permanently if the function throws, because a retry would repeat the mistake. */
  #check<Value>(failure: string, compute: () => Value): Value {
    try {
      return compute();
    } catch (error) {
      return this.#fail(new PermanentError(`${failure}: ${messageOf(error)}`));
    }
  }

  readonly #fail = (error: unknown): never => {
    throw this.halt(error as Error);
  };

  #track<Value>(call: () => Promise<Value>): Promise<Value> {
    // The call is registered before it starts, because its function may be the one that runs the handler.
    let finish = () => {};
    const ended = new Promise<void>((resolve) => {
      finish = resolve;
    });
    this.#inFlight.add(ended);
    const running = call();
    void Promise.allSettled([running]).then(() => {
      this.#inFlight.delete(ended);
      finish();
    });
    // The error of a step's own function stays unhandled if the handler ignores it, like that of any other promise.
    const returned: Promise<Value> = running.catch((error) => {
      if (this.#halt || this.#closed) returned.catch(() => {});
      throw error;
    });
    return returned;
  }

  /** @param enclosing the calls of middleware, which may be waiting for the handler in turn */
  async #finishCalls(enclosing: Set<Promise<unknown>> | undefined): Promise<void> {
    const own = () => [...this.#inFlight].filter((call) => !enclosing?.has(call));
    for (let calls = own(); calls.length > 0; calls = own()) await Promise.all(calls);
    this.#used.clear(); // middleware may run the handler again
  }
}

/** Returns a phrase such as `signal 'approval'`, which is unique within a job. */
export function labelOf({ kind, name }: StepId): string {
  return `${kind} '${name}'`;
}
