import { setTimeout as sleep } from 'node:timers/promises';
import { Batcher, ITEMS_MAX } from '../batcher.js';
import type { Endpoint } from '../endpoint.js';
import { Enqueuer } from '../enqueuer.js';
import { GqError, hasCode, PermanentError } from '../errors.js';
import type { EncodedJob } from '../new-job.js';
import { errorOf } from '../transport.js';
import type * as wire from '../wire.js';
import { labelOf } from '../workflow/workflow.js';
import type { Lease } from './lease.js';
import { isTransient, patienceMs, pauseMs } from './settler.js';

interface Holder {
  readonly lease: Lease;
  throwIfAborted(): void;
}

/** Stores the steps and enqueues the children of a worker's jobs in one queue. Concurrent calls share requests. */
export class StepSaver {
  readonly #steps: Batcher<wire.SavedStep>;
  readonly #children: Enqueuer;
  readonly #abandoned: AbortSignal;

  /** @param abandoned ends all saves and their retries */
  constructor(endpoint: Endpoint, abandoned: AbortSignal) {
    const path = `${endpoint.path}/steps`;
    this.#steps = new Batcher(
      (body) => endpoint.send({ method: 'POST', path, body, deadline: Infinity, signal: abandoned }),
      2,
    );
    this.#children = new Enqueuer(endpoint);
    this.#abandoned = abandoned;
  }

  /** Repeats the request for as long as the lease may be held. */
  async save(holder: Holder, request: wire.NewStep): Promise<{ step: wire.Step; attempt: number }> {
    const { lease } = holder;
    const deadline = performance.now() + patienceMs(lease);
    for (;;) {
      holder.throwIfAborted();
      try {
        const { error, step, attempt } = await this.#steps.add({ lease: lease.item.lease, ...request });
        if (error) throw errorOf(error);
        return { step: step as wire.Step, attempt: attempt ?? lease.item.attempt };
      } catch (error) {
        if (hasCode(error, 'LEASE_LOST')) lease.lost = true;
        holder.throwIfAborted();
        const now = performance.now();
        if (!isTransient(error) || (now > deadline && lease.used(now) >= 1)) {
          throw failureOf(`The job cannot store ${labelOf(request)}`, error);
        }
        await sleep(pauseMs(error), undefined, { signal: this.#abandoned }).catch(() => undefined);
      }
    }
  }

  async enqueue(holder: Holder, children: EncodedJob[]): Promise<void> {
    const enqueue = (job: EncodedJob) =>
      this.#children.encoded(job).catch((error) => {
        throw failureOf(`The job cannot enqueue its child ${job.id}`, error);
      });
    for (let from = 0; from < children.length; from += ITEMS_MAX) {
      holder.throwIfAborted();
      await Promise.all(children.slice(from, from + ITEMS_MAX).map(enqueue));
    }
  }
}

/** Returns the error with which the attempt fails. It is permanent if a retry would send the same invalid request. */
function failureOf(failure: string, error: unknown): unknown {
  if (!(error instanceof GqError)) return error;
  if (hasCode(error, 'STEP_LIMIT_EXCEEDED')) return new PermanentError(error.message);
  const { code, message } = error as GqError;
  if (code === 'INVALID_REQUEST' || code === 'MESSAGE_TOO_LARGE') return new PermanentError(`${failure}: ${message}`);
  return new GqError(code, `${failure}: ${message}`, error);
}
