import { stringify } from './json-source.js';
import { queryString } from './query.js';

/** Relative, so that a proxy can serve the console and the API under a common prefix. */
export const API_ROOT = '../api/v1';
const READ_TIMEOUT_MS = 30_000;

/** Set by the session module: the token that changes must send, and what to do if the broker rejects the session. */
export const credentials = { csrfToken: '', onRejected: () => {} };

export class ApiError extends Error {
  /** @param {Partial<Api['Problem']>} problem */
  constructor(problem) {
    super(problem.detail);
    this.problem = problem;
  }
}

/** Whether a request failed because a broker or the feature level is too old. @param {unknown} error */
export const isUnsupported = (error) => error instanceof ApiError && error.problem.name === 'UNSUPPORTED_VERSION';

/** Whether the caller lacks a permission. @param {unknown} error */
export const isForbidden = (error) => error instanceof ApiError && error.problem.name === 'UNAUTHORIZED';

/** @param {string} path @param {import('./query.js').Query} params */
function expand(path, { ...params }) {
  const expanded = path.replace(/\{(\w+)\}/g, (_, name) => {
    const segment = encodeURIComponent(params[name] ?? '');
    // Browsers resolve dot segments even if they are encoded: deleting the schedule ".." would address its topic.
    if (/^\.{0,2}$/.test(segment))
      throw new Error(`The name "${segment}" cannot be part of a URL. Use the command line instead.`);
    delete params[name];
    return segment;
  });
  return expanded + queryString(params);
}

/** @param {string} root @returns {ApiCall} */
export const apiAt = (root) => async (method, path, params, body, signal) => {
  const url = root + expand(path, /** @type {import('./query.js').Query} */ (params));
  const outcome_unknown = method !== 'get';
  const csrfToken = outcome_unknown ? credentials.csrfToken : '';
  const response = await fetch(url, {
    method: method.toUpperCase(),
    headers: { 'Content-Type': 'application/json', ...(csrfToken && { 'X-CSRF-Token': csrfToken }) },
    body: stringify(body),
    signal: signal && AbortSignal.any([signal, AbortSignal.timeout(READ_TIMEOUT_MS)]),
  }).catch(() => {
    const hint = 'Check that it is running, or open the console of another broker.';
    throw new ApiError({ detail: 'This broker is not responding.', hint, outcome_unknown });
  });
  if (response.ok) return response.status === 204 ? undefined : response.json();
  if (response.status === 401 && path !== '/session') credentials.onRejected();
  const fallback = { detail: `The request failed with HTTP status ${response.status}.`, outcome_unknown };
  throw new ApiError(await response.json().catch(() => fallback));
};

export const api = apiAt(API_ROOT);

/**
 * Collects the items of all pages of a list.
 * @template T @param {(page: { limit: number, after?: string }) => Promise<{ items: T[], next?: string }>} load
 */
export async function allPages(load) {
  /** @type {T[]} */
  const all = [];
  /** @type {string | undefined} */
  let after;
  do {
    const { items, next } = await load({ limit: 500, after });
    all.push(...items);
    after = next;
  } while (after);
  return all;
}
