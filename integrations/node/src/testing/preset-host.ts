import { completionOf, encodeValue } from '../codec.js';
import type { Encoder } from '../encoder.js';
import { Endpoint } from '../endpoint.js';
import { hasCode, PermanentError } from '../errors.js';
import type { EncodedJob } from '../new-job.js';
import { settingsOf } from '../settings.js';
import type * as wire from '../wire.js';
import { causeOf, isError } from '../worker/cause.js';
import type { WorkflowHost } from '../workflow/workflow.js';
import { MemoryBroker } from './memory-broker.js';
import type { Store } from './store.js';
import { StoredSteps } from './stored-steps.js';

/** What has happened to a built job's workflow before the test calls its handler. Each is keyed by the step's name. */
export interface Presets {
  /** The values of finished steps, whose functions do not run. */
  steps?: Record<string, unknown>;
  checkpoints?: Record<string, unknown>;
  /** The values of signals that have arrived. A wait for another one rejects with `JobWaiting`. */
  signals?: Record<string, unknown>;
  /** The signals whose wait times out. */
  timedOut?: readonly string[];
  /** The result of each child, or an error for one that dies. A call for other children rejects with `JobWaiting`. */
  children?: Record<string, readonly unknown[]>;
}

/** @internal Stores the steps of a built job. Sleeps end immediately, and children do not run. */
export class PresetHost implements WorkflowHost {
  readonly endpoint: Endpoint;
  readonly steps = new StoredSteps();
  /** Holds only the children. */
  readonly store: Store;
  readonly #outcomes: Map<string, readonly unknown[]>;
  readonly #signal: AbortSignal;

  constructor(queue: string, encoder: Encoder | undefined, presets: Presets, signal: AbortSignal) {
    const broker = new MemoryBroker();
    this.endpoint = new Endpoint(queue, settingsOf({ encoder }), broker);
    this.store = broker.store;
    this.#outcomes = new Map(Object.entries(presets.children ?? {}));
    this.#signal = signal;
    const { now } = this.store;
    const encoded = (values: Record<string, unknown> = {}) =>
      Object.entries(values).map(([name, value]) => ({ name, value: encodeValue(value, encoder) }));
    for (const step of encoded(presets.steps)) this.steps.save({ kind: 'step', ...step }, now);
    for (const step of encoded(presets.checkpoints)) this.steps.save({ kind: 'checkpoint', ...step }, now);
    for (const { name, value = 'true' } of encoded(presets.signals)) this.steps.signal(name, value, now);
    for (const name of presets.timedOut ?? []) this.steps.save({ kind: 'signal', name, timeout_ms: 0 }, now);
  }

  throwIfAborted(): void {
    this.#signal.throwIfAborted();
  }

  async save(request: wire.NewStep): Promise<wire.Step> {
    this.throwIfAborted();
    const { now } = this.store;
    try {
      const step = this.steps.save(request, now);
      if (step.kind === 'sleep') return this.steps.end(step, now);
      return step.kind === 'children' && step.state === 'waiting' ? this.#endChildren(step) : step;
    } catch (error) {
      throw hasCode(error, 'STEP_LIMIT_EXCEEDED') ? new PermanentError(error.message) : error;
    }
  }

  async enqueue(children: EncodedJob[]): Promise<void> {
    for (const child of children) this.store.enqueue(child);
  }

  #endChildren(step: wire.Step): wire.Step {
    const { store } = this;
    const children = store.jobs.filter(({ request }) => request.batch === step.batch);
    const outcomes = this.#outcomes.get(step.name);
    if (!outcomes) return step;
    if (outcomes.length !== children.length) {
      throw new TypeError(`children.${step.name}: ${outcomes.length} outcomes (expected: ${children.length})`);
    }
    children.forEach((child, index) => {
      const outcome = outcomes[index];
      const complete = completionOf(outcome, this.endpoint.encoder);
      const settlement = isError(outcome) ? { fail: { cause: causeOf(outcome), retry: false } } : { complete };
      child.settle(settlement, 'result_format' in complete ? 'text' : undefined, store.settings, store.now);
    });
    return this.steps.end(step, store.now, { batch_result: store.resultOf(step.batch as string) });
  }
}
