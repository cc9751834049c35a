import { GqError, hasCode, messageOf } from '../errors.js';
import type { Logger } from '../logger.js';
import { remainingMs } from './lifetime.js';
import { cleanToken, noToken, type TokenSource } from './source.js';

const INTERVAL_MS_MIN = 500;
const BACKOFF_MS_MAX = 5_000;
const CALL_MS_MAX = 30_000;

/**
 * Obtains tokens ahead of their use, so that a renewal or an acknowledgement never waits for the identity provider. It
 * calls the source one call at a time, until it is closed or no longer referenced. Its timers keep no process alive.
 */
export class TokenRefresher {
  readonly #source: TokenSource;
  readonly #intervalMsMax: number;
  readonly #logger: Logger;
  #token = '';
  #expiresAt = 0;
  #usable = false;
  #failure: GqError | undefined;
  /** Set while there is neither a usable token, nor a failure that explains why. */
  #pending: { decided: Promise<void>; decide(): void } | undefined;
  #backoffMs = INTERVAL_MS_MIN;
  #calledAt = -Infinity;
  #calling = false;
  #closed = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(source: TokenSource, logger: Logger, intervalMsMax = 3_600_000) {
    this.#source = source;
    this.#logger = logger;
    this.#intervalMsMax = intervalMsMax;
  }

  get latest(): string {
    return this.#token;
  }

  /** Waits only at first use, and after a broker has rejected the token. */
  async get(): Promise<string> {
    if (!this.#usable && !this.#failure) this.#demand();
    while (this.#pending) await this.#pending.decided;
    if (this.#usable) return this.#token;
    throw this.#failure;
  }

  /** Requests another token soon, unless this one has already been replaced. */
  reject(token: string): void {
    if (!this.#usable || token !== this.#token) return;
    this.#usable = false;
    this.#demand();
  }

  close(): void {
    this.#closed = true;
    this.#usable = false;
    this.#failure = new GqError('CLOSED', 'The queue is closed.');
    clearTimeout(this.#timer);
    this.#decide();
  }

  #demand(): void {
    if (this.#pending) return;
    let decide = () => {};
    const decided = new Promise<void>((resolve) => {
      decide = resolve;
    });
    this.#pending = { decided, decide };
    if (!this.#calling) this.#schedule(this.#calledAt + INTERVAL_MS_MIN - performance.now());
  }

  #decide(): void {
    this.#pending?.decide();
    this.#pending = undefined;
  }

  #schedule(delayMs: number): void {
    clearTimeout(this.#timer);
    // An idle queue needs no closing, so the timer must not keep it from being collected.
    const self = new WeakRef(this);
    this.#timer = setTimeout(
      () => {
        const alive = self.deref();
        if (alive) void alive.#refresh();
      },
      Math.max(0, delayMs),
    ).unref();
  }

  async #refresh(): Promise<void> {
    this.#calling = true;
    const outcome = await call(this.#source);
    if (this.#closed) return;
    this.#calling = false;
    this.#calledAt = performance.now();
    this.#schedule(typeof outcome === 'string' ? this.#obtained(outcome) : this.#failed(outcome));
    this.#decide();
  }

  #obtained(token: string): number {
    if (this.#failure) this.#logger.info('Obtained a token again.');
    const lifetimeMs = remainingMs(token, Date.now(), this.#token !== '' && this.#token !== token);
    this.#token = token;
    this.#expiresAt = performance.now() + lifetimeMs;
    this.#usable = true;
    this.#failure = undefined;
    this.#backoffMs = INTERVAL_MS_MIN;
    return Math.max(INTERVAL_MS_MIN, Math.min(this.#intervalMsMax, lifetimeMs * (0.7 + 0.15 * Math.random())));
  }

  #failed(failure: GqError): number {
    if (failure.message !== this.#failure?.message) this.#logger.warn(failure.message);
    this.#failure = failure;
    // Another broker, or the same one later, may accept a rejected token that has not expired.
    this.#usable ||= performance.now() < this.#expiresAt;
    const delayMs = this.#backoffMs * (0.5 + Math.random() / 2);
    this.#backoffMs = Math.min(BACKOFF_MS_MAX, 2 * this.#backoffMs);
    return delayMs;
  }
}

async function call(source: TokenSource): Promise<string | GqError> {
  let timer: NodeJS.Timeout | undefined;
  const overdue = new Promise<never>((_, reject) => {
    const giveUp = () => reject(noToken(`the source has not returned one within ${CALL_MS_MAX} ms`));
    timer = setTimeout(giveUp, CALL_MS_MAX).unref();
  });
  try {
    const token = cleanToken(await Promise.race([source(), overdue]));
    return token ?? noToken('the token is empty, or is not a string of printable ASCII characters');
  } catch (error) {
    return hasCode(error, 'TOKEN_FAILED') ? error : noToken(`the token function threw: ${messageOf(error)}`, error);
  } finally {
    clearTimeout(timer);
  }
}
