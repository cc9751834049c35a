import { randomUUID } from 'node:crypto';
import { GqError } from '../errors.js';
import type { StepId } from '../types.js';
import type * as wire from '../wire.js';
import { JOB_BYTES_MAX, STEPS_MAX } from '../workflow/limits.js';
import { labelOf } from '../workflow/workflow.js';

/** The steps of a job in memory, under the rules and limits of a broker. A stored step is replaced, never changed. */
export class StoredSteps {
  readonly #steps = new Map<string, wire.Step>();
  #bytes = 0;

  get size(): number {
    return this.#steps.size;
  }

  /** In the order in which they were first stored. */
  get all(): wire.Step[] {
    return [...this.#steps.values()];
  }

  get(id: StepId): wire.Step | undefined {
    return this.#steps.get(labelOf(id));
  }

  save(request: wire.NewStep, now: number): wire.Step {
    const step = this.get(request) ?? created(request, now);
    if (step.kind === 'checkpoint') return this.#put({ ...step, value: request.value, ended_ms: now });
    return this.#put(request.enqueued && step.state === 'starting' ? { ...step, state: 'waiting' } : step);
  }

  signal(name: string, value: string, now: number): void {
    const step = this.get({ kind: 'signal', name }) ?? { kind: 'signal', name, state: 'waiting', started_ms: now };
    if (step.state === 'waiting') this.end(step, now, { value });
    else if (step.value !== value) {
      const reason = step.state === 'timed_out' ? 'has given up waiting for' : 'has another value for';
      throw new GqError('CONFLICT', `The job ${reason} ${labelOf(step)}.`, { status: 409 });
    }
  }

  end(step: wire.Step, now: number, outcome: Partial<wire.Step> = {}): wire.Step {
    return this.#put({ ...step, state: 'completed', ended_ms: now, until_ms: undefined, ...outcome });
  }

  /** Ends the waits of that kind whose time has come. */
  expire(kind: 'sleep' | 'signal', now: number): void {
    for (const step of this.#steps.values()) {
      if (step.kind !== kind || (step.until_ms ?? Infinity) > now) continue;
      this.end(step, now, { state: expiredState(kind) });
    }
  }

  #put(step: wire.Step): wire.Step {
    const before = this.get(step);
    const bytes = this.#bytes - Buffer.byteLength(before?.value ?? '') + Buffer.byteLength(step.value ?? '');
    if (bytes > JOB_BYTES_MAX || (!before && this.size === STEPS_MAX)) {
      const limits = `a job has at most ${STEPS_MAX} steps, with ${JOB_BYTES_MAX} bytes of values in total`;
      throw new GqError('STEP_LIMIT_EXCEEDED', `The job cannot store ${labelOf(step)}: ${limits}.`, { status: 400 });
    }
    this.#bytes = bytes;
    this.#steps.set(labelOf(step), step);
    return step;
  }
}

function created({ kind, name, value, duration_ms = 0, timeout_ms = 0 }: wire.NewStep, now: number): wire.Step {
  const step = { kind, name, started_ms: now - duration_ms };
  if (kind === 'children') return { ...step, state: 'starting', batch: randomUUID() };
  if (kind === 'step' || kind === 'checkpoint') return { ...step, state: 'completed', value, ended_ms: now };
  return timeout_ms > 0
    ? { ...step, state: 'waiting', until_ms: now + timeout_ms }
    : { ...step, state: expiredState(kind), ended_ms: now };
}

function expiredState(kind: 'sleep' | 'signal'): wire.Step['state'] {
  return kind === 'sleep' ? 'completed' : 'timed_out';
}
