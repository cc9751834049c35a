import { setTimeout as sleep } from 'node:timers/promises';
import { Agent } from 'undici';
import { TIMER_MS_MAX } from './checks.js';
import { GqError, hasCode, messageOf } from './errors.js';
import type { Connection } from './settings.js';
import { noToken } from './tokens/source.js';
import { VERSION } from './version.js';
import type * as wire from './wire.js';

export interface Request {
  method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  path: string;
  query?: Record<string, string | number | undefined>;
  /** JSON text, or a function that returns it for each attempt. */
  body?: string | (() => string);
  /** By default, payloads and results are strings that hold JSON source, which brokers of every version store unchanged. */
  format?: 'text';
  /** How long one broker may take before the next one is tried. */
  timeoutMs?: number;
  /** How long a long poll waits, which extends the timeout and the deadline. */
  waitMs?: number;
  /** A value of `performance.now()`, or Infinity to try each broker once. The default is that of a call made now. */
  deadline?: number;
  /** Set if a repetition is harmful after an attempt that may have taken effect. */
  atMostOnce?: boolean;
  signal?: AbortSignal;
  /** Sends each attempt in place of the transport, which sends it too if this returns no response. */
  relay?: (request: HttpRequest, signal: AbortSignal) => Promise<HttpResponse | undefined>;
}

export interface HttpRequest {
  origin: string;
  path: string;
  method: Request['method'];
  headers: Record<string, string>;
  body: string | undefined;
}

export interface HttpResponse {
  statusCode: number;
  headers: Record<string, string | string[] | undefined>;
  text: string;
}

/** Answers the requests of one queue. */
export interface Sender {
  send<Response>(request: Request): Promise<Response>;
  /** Returns the deadline of a call whose time began then. */
  deadline(since: number): number;
  close(): Promise<void>;
  /** Absent if no other thread can reach the queue. */
  route?(): Route;
}

/** What another thread needs to send requests as a transport would now. */
export interface Route {
  urls: string[];
  token: string | undefined;
  tls: Connection['tls'];
}

/** A broker waits up to 5 s for an election before it responds. */
export const RESPONSE_MS = 8_000;
const CONNECT_MS = 3_000;
const BACKOFF_MS_MAX = 1_000;
const LATE_MS = 250;

/** A renewal must leave a hung broker in time to reach another one. */
export function renewalTimeoutMs(leaseMs: number): number {
  return Math.min(RESPONSE_MS, Math.max(1_000, leaseMs / 4));
}

const HEADERS = { 'content-type': 'application/json', 'user-agent': `gq-node/${VERSION}` };

const NOT_SENT = /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|ENETUNREACH|UND_ERR_CONNECT_TIMEOUT)$/;
const TLS_FAILURE = /CERT|^ERR_SSL_|^ERR_OSSL_|^UNABLE_TO_/;

interface Limits {
  timeoutMs: number;
  endsAt: number;
  signal: AbortSignal | undefined;
}

type Outcome = { value: unknown } | { error: GqError };

/** Sends requests to one broker for as long as it responds, and then to the next. Idle connections are unreferenced. */
export class Transport implements Sender {
  readonly #settings: Connection;
  readonly #agent: Agent;
  #current = 0;

  constructor(settings: Connection) {
    this.#settings = settings;
    this.#agent = new Agent({ connect: { ...settings.tls, timeout: CONNECT_MS }, keepAliveTimeout: 30_000 });
  }

  static along({ urls, token, tls }: Route): Transport {
    return new Transport({ urls: urls.map((url) => new URL(url)), token, tls, retryForMs: 0 });
  }

  route(): Route {
    const { urls, token, tls } = this.#settings;
    return {
      urls: [...urls.slice(this.#current), ...urls.slice(0, this.#current)].map(String),
      token: typeof token === 'object' ? token.latest : token,
      tls,
    };
  }

  deadline(since: number): number {
    const { retryForMs } = this.#settings;
    return retryForMs === 0 ? Infinity : since + retryForMs;
  }

  async send<Response>(request: Request): Promise<Response> {
    const { urls } = this.#settings;
    const { deadline = this.deadline(performance.now()), waitMs = 0 } = request;
    const errors = new Map<number, GqError>();
    let outcomeUnknown = false;
    let index = this.#current;
    for (let attempt = 1; ; attempt++) {
      const now = performance.now();
      if (now >= deadline) throw summary(errors.size > 0 ? [...errors.values()] : [expired(false)], outcomeUnknown);
      // A silent broker must leave time for those that have not been tried.
      const shares = request.atMostOnce ? 1 : Math.max(1, urls.length - errors.size);
      const endsAt = now + waitMs + (deadline - now) / shares;
      const outcome = await this.#attempt(urls[index] as URL, request, endsAt);
      if ('value' in outcome) return outcome.value as Response;
      const { error } = outcome;
      outcomeUnknown ||= error.outcomeUnknown;
      // An attempt that the deadline has cut short reveals less than the previous one.
      if (!errors.has(index) || performance.now() < deadline - 1) errors.set(index, error);
      if ((!error.retriable && error.code !== 'TLS_FAILED') || (outcomeUnknown && request.atMostOnce)) {
        throw summary([error], outcomeUnknown);
      }
      // Another broker would not help.
      const stays = error.status === 429 || error.code === 'TOKEN_FAILED';
      if (!stays) {
        const next = (index + 1) % urls.length;
        if (this.#current === index) this.#current = next;
        index = next;
      }
      if (stays || attempt % urls.length === 0) {
        const backoffMs = Math.min(BACKOFF_MS_MAX, 25 * 2 ** (attempt / urls.length)) * (0.5 + Math.random() / 2);
        const pauseMs = Math.max(error.retryAfterMs, backoffMs);
        const failures = stays ? [errors.get(index) ?? error] : [...errors.values()];
        const ends = deadline === Infinity || performance.now() + pauseMs > deadline;
        if (ends || !failures.some(({ retriable }) => retriable)) {
          throw summary(failures, outcomeUnknown);
        }
        await sleep(pauseMs, undefined, { signal: request.signal }).catch(() => request.signal?.throwIfAborted());
      }
    }
  }

  close(): Promise<void> {
    const { token } = this.#settings;
    if (typeof token === 'object') token.close();
    return this.#agent.destroy();
  }

  async #attempt(url: URL, request: Request, endsAt: number): Promise<Outcome> {
    const limits = {
      timeoutMs: (request.timeoutMs ?? RESPONSE_MS) + (request.waitMs ?? 0),
      endsAt,
      signal: request.signal,
    };
    const exchange = (token?: string) =>
      within(limits, (signal) => this.#exchange(url, request, token && `Bearer ${token}`, signal));
    try {
      return { value: await this.#withToken(limits, exchange) };
    } catch (error) {
      request.signal?.throwIfAborted();
      return { error: error instanceof GqError ? error : this.#connectionError(url, error) };
    }
  }

  /** Repeats the exchange once if the broker rejects the token, and the source then has another one. */
  async #withToken(limits: Limits, exchange: (token?: string) => Promise<unknown>): Promise<unknown> {
    const tokens = this.#settings.token;
    if (typeof tokens !== 'object') return exchange(tokens);
    const next = () =>
      within(limits, () => tokens.get()).catch((error) => {
        throw error instanceof GqError ? error : noToken(messageOf(error));
      });
    const token = await next();
    return exchange(token)
      .catch(async (error) => {
        if (!hasCode(error, 'LOGIN_EXPIRED', 'UNAUTHENTICATED')) throw error;
        tokens.reject(token);
        const renewed = await next();
        if (renewed === token) throw error;
        return exchange(renewed);
      })
      .catch((error) => {
        throw hasCode(error, 'LOGIN_EXPIRED') ? noToken('it has expired, and its source has no valid one yet') : error;
      });
  }

  async #exchange(
    url: URL,
    request: Request,
    authorization: string | undefined,
    signal: AbortSignal,
  ): Promise<unknown> {
    const sent: HttpRequest = {
      origin: url.origin,
      path: `${url.pathname.replace(/\/$/, '')}/api/v1${request.path}${queryOf(request)}`,
      method: request.method,
      headers: { ...HEADERS, 'gq-job-format': request.format ?? 'json', ...(authorization && { authorization }) },
      body: typeof request.body === 'function' ? request.body() : request.body,
    };
    const relayed = request.relay && (await request.relay(sent, signal));
    const { statusCode, headers, text } = relayed ?? (await this.#request(sent, signal));
    const type = String(headers['content-type']);
    if (statusCode === 204) return undefined;
    const json = /^application\/(problem\+)?json/.test(type) ? jsonOf(text) : undefined;
    if (statusCode < 300 && json) return json;
    const retryAfterMs = Number(headers['retry-after']) * 1_000 || 0;
    throw isProblem(json) ? errorOf(json, retryAfterMs) : foreignError(url, statusCode, retryAfterMs);
  }

  async #request(request: HttpRequest, signal: AbortSignal): Promise<HttpResponse> {
    const { statusCode, headers, body } = await this.#agent.request({ ...request, signal });
    return { statusCode, headers, text: await body.text() };
  }

  #connectionError(url: URL, cause: unknown): GqError {
    if (this.#agent.destroyed) return new GqError('CLOSED', 'The queue is closed.', { outcomeUnknown: true });
    const code = String((cause as NodeJS.ErrnoException).code);
    const reason = `${url.origin}: ${messageOf(cause).trim() || code}.`;
    return TLS_FAILURE.test(code)
      ? new GqError('TLS_FAILED', reason, { cause })
      : new GqError('CONNECTION_FAILED', reason, { cause, retriable: true, outcomeUnknown: !NOT_SENT.test(code) });
  }
}

/** Applies the limits. Neither the wait for a token nor undici's connection attempt observes one. */
async function within<Value>(limits: Limits, step: (signal: AbortSignal) => Promise<Value>): Promise<Value> {
  limits.signal?.throwIfAborted();
  const timeoutMs = Math.max(0, Math.ceil(Math.min(limits.timeoutMs, limits.endsAt - performance.now())));
  const controller = new AbortController();
  const abort = () => controller.abort(limits.signal?.reason);
  const dueAt = performance.now() + timeoutMs;
  const expire = () => controller.abort(new Error(`no response within ${timeoutMs} ms`));
  let timer = setTimeout(() => {
    // After a blocked event loop, timers run before the sockets are read, and the response may have arrived long ago.
    if (performance.now() - dueAt > LATE_MS) timer = setTimeout(expire, LATE_MS);
    else expire();
  }, timeoutMs);
  limits.signal?.addEventListener('abort', abort);
  const aborted = new Promise<never>((_, reject) => {
    controller.signal.addEventListener('abort', () => reject(controller.signal.reason));
  });
  try {
    return await Promise.race([step(controller.signal), aborted]);
  } finally {
    clearTimeout(timer);
    limits.signal?.removeEventListener('abort', abort);
  }
}

/** Waits for another call's request, within the limits of this one. */
export function awaitUntil(shared: Promise<void>, deadline: number, signal: AbortSignal | undefined): Promise<void> {
  return within({ timeoutMs: TIMER_MS_MAX, endsAt: deadline, signal }, () => shared).catch((error) => {
    signal?.throwIfAborted();
    throw error instanceof GqError ? error : expired(false);
  });
}

export function expired(outcomeUnknown: boolean): GqError {
  return new GqError('CONNECTION_FAILED', 'No broker has responded within retryForMs.', {
    retriable: true,
    outcomeUnknown,
  });
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Gateways send problem documents too, with other fields. */
function isProblem(json: unknown): json is wire.Problem {
  const { name, detail, retriable } = Object(json);
  return typeof name === 'string' && typeof detail === 'string' && typeof retriable === 'boolean';
}

export function errorOf(problem: wire.Problem, retryAfterMs = 0): GqError {
  // The batcher has isolated a rejected item, so its index in the request means nothing to the user.
  return new GqError(problem.name, problem.detail.replace(/^item 0: |(?<=^The field ')items\.0\./, ''), {
    status: problem.status,
    retriable: isTransient(problem),
    outcomeUnknown: problem.outcome_unknown,
    retryAfterMs,
  });
}

function isTransient({ name, retriable, outcome_unknown }: wire.Problem): boolean {
  // Repeating a request with the same expired token cannot succeed.
  if (name === 'LOGIN_EXPIRED') return false;
  // A queue cannot be created with its usual number of replicas while a broker is down.
  return retriable || outcome_unknown || name === 'INVALID_REPLICAS';
}

/** The response of a proxy, or of a server that is no broker. */
function foreignError(url: URL, status: number, retryAfterMs: number): GqError {
  const fault = status >= 500 && status !== 501 && status !== 505;
  const advice =
    status === 413 ? "Raise the proxy's limit on the size of a request." : 'Check the option urls or GQ_HTTP_URL.';
  return new GqError(
    'BAD_RESPONSE',
    `${url.origin}: HTTP ${status}, which is not a response of gq's REST API. ${advice}`,
    {
      status,
      retriable: status === 408 || status === 429 || fault,
      outcomeUnknown: fault,
      retryAfterMs,
    },
  );
}

const ADVICE: Record<string, string> = {
  CONNECTION_FAILED: 'Check that a broker is running, and the option urls or GQ_HTTP_URL, which needs https for TLS.',
  LOGIN_EXPIRED: 'A fixed token is not refreshed, so use the option tokenFile, GQ_TOKEN_FILE or a token function.',
  TLS_FAILED: 'Check the option tls or GQ_TLS_CA, and that the listener uses TLS.',
  UNAUTHENTICATED: 'Check the option token or tokenFile, or GQ_TOKEN or GQ_TOKEN_FILE.',
};

/** Reports every broker's failure under the code of the most specific one. */
function summary(errors: GqError[], outcomeUnknown: boolean): GqError {
  const main = errors.find(({ code }) => code !== 'CONNECTION_FAILED') ?? (errors[0] as GqError);
  const sentences = new Set([...errors.map(({ message }) => message), ADVICE[main.code] ?? '']);
  return new GqError(main.code, [...sentences].join(' ').trim(), { ...main, cause: main.cause, outcomeUnknown });
}

function queryOf({ query = {} }: Request): string {
  const pairs = Object.entries(query).flatMap(([name, value]) =>
    value === undefined ? [] : `${name}=${encodeURIComponent(value)}`,
  );
  return pairs.length === 0 ? '' : `?${pairs.join('&')}`;
}
