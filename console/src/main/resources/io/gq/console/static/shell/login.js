import { identityProvider, usePageTitle } from '../lib/about.js';
import { ApiError } from '../lib/api.js';
import { logIn, loginWanted, session } from '../lib/session.js';
import { signIn, signInFailure } from '../lib/sign-in.js';
import { clusterLabel } from '../screens/cluster/name.js';
import { button } from '../ui/buttons.js';
import { failure, notice } from '../ui/states.js';
import { component, html, useLayoutEffect, useState } from '../vendor/vendor.js';

/** @param {string} name @param {string} label @param {'text' | 'password'} type @param {string} autocomplete */
const input = (name, label, type, autocomplete) =>
  html`<div key=${name} class="field">
    <label for="login-${name}">${label}</label>
    <input id="login-${name}" name=${name} type=${type} autocomplete=${autocomplete} autocapitalize="none" spellcheck=${false} required />
  </div>`;

/** @param {View} content */
export const standalone = (content) =>
  html`<main class="login stack">
    <div class="brand"><img src="logo.svg" alt="" width="28" height="28" /><h1>gq <span class="muted">console</span></h1>${clusterLabel()}</div>
    ${content}
  </main>`;

/** The hint of a failed login is written for command-line users. @param {unknown} error */
const rejection = (error) =>
  error instanceof ApiError && error.problem.status === 401 ? notice('bad', error.message) : failure(error);

function cancel() {
  loginWanted.value = false;
  signInFailure.value = '';
}

const SignIn = component(() => {
  const [state, setState] = useState(/** @type {{ busy?: boolean, error?: string }} */ ({}));
  async function start() {
    if (state.busy) return;
    signInFailure.value = '';
    setState({ busy: true });
    // The browser's Back button restores this page with its state, so it must not stay busy.
    setState(
      await signIn().then(
        () => ({}),
        (error) => ({ error: error.message }),
      ),
    );
  }
  const error = state.error ?? signInFailure.value;
  return html`<section class="card stack padded" aria-busy=${!!state.busy}>
    ${button(state.busy ? 'Signing in…' : `Sign in with ${identityProvider.value}`, start, { kind: 'primary' })}
    ${error && notice('bad', error)}
  </section>`;
});

export const Login = component(() => {
  const [withToken, setWithToken] = useState(false);
  const [state, setState] = useState(/** @type {{ busy?: boolean, error?: unknown }} */ ({}));
  usePageTitle('Log in');
  useLayoutEffect(() => {
    document.querySelector('input')?.focus();
  }, [withToken]);

  /** @param {SubmitEvent} event */
  async function submit(event) {
    event.preventDefault();
    if (state.busy) return;
    setState({ busy: true });
    const form = new FormData(/** @type {HTMLFormElement} */ (event.target));
    const text = (/** @type {string} */ name) => String(form.get(name));
    await logIn(withToken ? { token: text('token') } : { user: text('user').trim(), password: text('password') }).catch(
      (error) => setState({ error }),
    );
  }

  const inputs = withToken
    ? input('token', 'Token', 'password', 'off')
    : [input('user', 'User', 'text', 'username'), input('password', 'Password', 'password', 'current-password')];
  return standalone(html`${identityProvider.value && SignIn()}<form class="card stack padded" method="post" onSubmit=${submit} aria-busy=${!!state.busy}>
    <div class="fields">${inputs}</div>
    ${!!state.error && rejection(state.error)}
    <div class="row buttons">
      ${session.value && button('Back', cancel)}
      ${button(withToken ? 'Use a password' : 'Use a token', () => setWithToken(!withToken))}
      <button class="button ${identityProvider.value ? '' : 'primary'}">${state.busy ? 'Logging in…' : 'Log in'}</button>
    </div>
  </form>`);
});
