import { signal } from '../vendor/vendor.js';
import { api } from './api.js';

/** The view to return to. It stays in the tab, so no link or server can choose where a sign-in leads. */
const VIEW_KEY = 'gq.sign-in.view';

const ASK = 'An administrator can find the reason in the audit log.';

/** By the keyword with which the broker sends the browser back. */
const FAILURES = new Map([
  ['expired', 'The sign-in has expired, or was started in another tab or at another broker. Try again.'],
  ['denied', 'The identity provider denied the sign-in, or it was cancelled.'],
  ['rejected', `You signed in at the identity provider, but this cluster does not accept the result. ${ASK}`],
  ['failed', `The identity provider rejected the broker's request. ${ASK}`],
  ['misconfigured', `Single sign-on is not set up correctly. ${ASK}`],
  ['unavailable', 'The broker cannot reach the identity provider. Try again later.'],
  ['error', 'The broker could not start a session. Try again later.'],
]);

/** Why the sign-in from which the browser has just returned failed. */
export const signInFailure = signal('');

function storage() {
  try {
    return sessionStorage;
  } catch {
    return undefined; // The browser blocks site data.
  }
}

/** Leaves the console for the identity provider. */
export async function signIn() {
  const started = await api('post', '/session/oidc', {});
  storage()?.setItem(VIEW_KEY, location.hash.slice(1));
  location.assign(started.location);
}

/** Restores the view if the browser has returned from the identity provider. */
export function resumeSignIn() {
  const outcome = new URLSearchParams(location.search).get('sign_in');
  if (outcome === null) return;
  signInFailure.value = FAILURES.get(outcome) ?? '';
  history.replaceState(null, '', `${location.pathname}#${storage()?.getItem(VIEW_KEY) ?? ''}`);
  dispatchEvent(new HashChangeEvent('hashchange'));
}
