import { setTimeout as sleep } from 'node:timers/promises';
import { Batcher } from '../batcher.js';
import { type Completion, RESULT_BYTES_MAX } from '../codec.js';
import type { Endpoint } from '../endpoint.js';
import { GqError, hasCode, messageOf } from '../errors.js';
import { errorOf, RESPONSE_MS, renewalTimeoutMs } from '../transport.js';
import type * as wire from '../wire.js';
import type { Lease } from './lease.js';

export type Settlement =
  | { complete: Completion }
  | { fail: { cause: string; retry?: boolean; delay_ms?: number } }
  | { release: { delay_ms?: number } };

/** A broker that does not know `result_dropped` records a result of this length as dropped. */
const PADDING = ' '.repeat(RESULT_BYTES_MAX + 1);
/** Each rejection costs several requests, but the broker may be upgraded. */
const PADDING_MS = 60_000;
const RETRY_MS = 200;
/** Covers an election and a hung broker even if the lease is short. */
const PATIENCE_MS_MIN = 2 * RESPONSE_MS;
const PATIENCE_MS_MAX = 60_000;
const UNSETTLED_MAX = 4_000;
const UNSETTLED_BYTES_MAX = 16 << 20;

/** Reports outcomes and renews leases. Renewals have their own requests, so that they never wait behind results. */
export class Settler {
  readonly #endpoint: Endpoint;
  readonly #outcomes: Batcher<wire.SettlementOutcome>;
  /** The results that are text, because a request has one format. */
  readonly #texts: Batcher<wire.SettlementOutcome>;
  readonly #renewals: Batcher<wire.SettlementOutcome>;
  readonly #abandoned: AbortSignal;
  #leaseMs = Infinity;
  #padsUntil = 0;
  unsettled = 0;

  /** @param abandoned ends all requests and retries */
  constructor(endpoint: Endpoint, abandoned: AbortSignal) {
    this.#abandoned = abandoned;
    this.#endpoint = endpoint;
    this.#outcomes = new Batcher((body) => this.#send(body, RESPONSE_MS), 2);
    this.#texts = new Batcher((body) => this.#send(body, RESPONSE_MS, 'text'), 2);
    this.#renewals = new Batcher((body) => this.#send(body, renewalTimeoutMs(this.#leaseMs)), 2);
  }

  /** Whether so many outcomes are unconfirmed that no further job should start. */
  get congested(): boolean {
    return this.unsettled >= UNSETTLED_MAX || this.#outcomes.bytes + this.#texts.bytes >= UNSETTLED_BYTES_MAX;
  }

  /** Never rejects: if the outcome cannot be stored, the lease expires and the job runs again. */
  async settle(lease: Lease, settlement: Settlement): Promise<void> {
    this.unsettled++;
    const overdue = lease.used(performance.now()) >= 1;
    const deadline = performance.now() + patienceMs(lease);
    for (let first = true; ; first = false) {
      try {
        const { error } = await this.#report(lease.item.lease, settlement);
        if (error) throw errorOf(error);
        break;
      } catch (error) {
        if (
          error instanceof GqError &&
          error.status === 413 &&
          'complete' in settlement &&
          'result' in settlement.complete
        ) {
          // The job would otherwise run again, with the same result.
          settlement = { complete: { result_dropped: 'a proxy rejected it as too large (HTTP 413)' } };
          this.#endpoint.logger.warn(`Job ${lease.jobId} has completed, but its result is dropped: ${error.message}`);
          continue;
        }
        if (!isTransient(error) || performance.now() > deadline) {
          // A repetition finds the lease gone if the first request took effect.
          const expected = 'release' in settlement || (!first && hasCode(error, 'LEASE_LOST'));
          const advice = overdue && hasCode(error, 'LEASE_LOST') ? ` ${blockedAdvice(this.#endpoint.name)}` : '';
          if (!expected)
            this.#endpoint.logger.warn(
              `The outcome of job ${lease.jobId} was not confirmed. ${messageOf(error)}${advice}`,
            );
          break;
        }
        await sleep(pauseMs(error), undefined, { signal: this.#abandoned }).catch(() => undefined);
      }
    }
    this.unsettled--;
  }

  /** Extends the lease, sends its progress, and records the response in it. Never rejects. */
  async renew(lease: Lease): Promise<void> {
    const { item, progress } = lease;
    const requestedAt = performance.now();
    this.#leaseMs = item.lease_ms;
    lease.renewing = true;
    try {
      // The duration is explicit, because the queue's may have been shortened since the lease began.
      const { error } = await this.#renewals.add({ lease: item.lease, extend: { lease_ms: item.lease_ms, progress } });
      if (error) throw errorOf(error);
      lease.renewed(requestedAt);
      lease.progressSent = progress;
    } catch (error) {
      lease.lost = hasCode(error, 'LEASE_LOST');
      if (!lease.lost) await sleep(RETRY_MS);
    }
    lease.renewing = false;
  }

  #report(lease: string, settlement: Settlement): Promise<wire.SettlementOutcome> {
    if ('complete' in settlement && 'result_format' in settlement.complete) {
      return this.#texts.add({ lease, complete: { result: settlement.complete.result } });
    }
    if (!('complete' in settlement && 'result_dropped' in settlement.complete)) {
      return this.#outcomes.add({ lease, ...settlement });
    }
    const pad = () => this.#outcomes.add({ lease, complete: { result: PADDING } });
    if (performance.now() < this.#padsUntil) return pad();
    return this.#outcomes.add({ lease, ...settlement }).catch((error) => {
      if (!(error instanceof GqError && error.status === 400)) throw error;
      this.#padsUntil = performance.now() + PADDING_MS;
      return pad();
    });
  }

  #send(body: () => string, timeoutMs: number, format?: 'text'): Promise<wire.Page<wire.SettlementOutcome>> {
    const path = `${this.#endpoint.path}/settlements`;
    return this.#endpoint.send({
      method: 'POST',
      path,
      body,
      format,
      timeoutMs,
      deadline: Infinity,
      signal: this.#abandoned,
    });
  }
}

/** How long a request about a leased job is repeated. */
export function patienceMs(lease: Lease): number {
  return Math.min(PATIENCE_MS_MAX, Math.max(PATIENCE_MS_MIN, lease.item.lease_ms));
}

export function pauseMs(error: GqError): number {
  return Math.max(RETRY_MS, Math.min(error.retryAfterMs, PATIENCE_MS_MIN));
}

/** An expired token is transient too, because the token function may return a new one. */
export function isTransient(error: unknown): error is GqError {
  return (error instanceof GqError && error.retriable) || hasCode(error, 'TOKEN_FAILED', 'UNAUTHENTICATED');
}

function blockedAdvice(queue: string): string {
  return (
    'The lease was not renewed in time. If a handler blocks the event loop, run it from a module, ' +
    `or lengthen the lease with: gq-admin alter-queue ${queue} --lease DURATION`
  );
}
