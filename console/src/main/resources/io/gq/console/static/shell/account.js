import { href, route } from '../lib/router.js';
import { logOut, ownName, showLogin } from '../lib/session.js';
import { icon } from '../ui/icons.js';
import { toast } from '../ui/overlays.js';
import { notice, paragraph } from '../ui/states.js';
import { html } from '../vendor/vendor.js';

/** The caller, with a link to their account. @param {Api['Session']} session @param {() => void} onNavigate */
export function accountRow({ csrf_token, login_method }, onNavigate) {
  const name = ownName();
  const leave = () => logOut().catch((error) => toast(error.message, 'bad'));
  if (!name) return html`<button class="nav-item" onClick=${showLogin}>${icon('account')}Log in</button>`;
  return html`<div class="account">
    <a class="nav-item" href=${href(['account'])} title=${login_method === 'oidc' ? name : 'Your password and tokens'} onClick=${onNavigate}
      aria-current=${route.value.path[0] === 'account' ? 'page' : undefined}>
      ${icon('account')}<span><span class="sr-only">Logged in as </span>${name}</span>
    </a>
    <button class="nav-item" onClick=${csrf_token ? leave : showLogin}>${csrf_token ? 'Log out' : 'Log in'}</button>
  </div>`;
}

/** @param {Api['Session']} session */
export const openModeWarning = ({ security_mode, exposed_listeners }) =>
  security_mode !== 'enforced' &&
  exposed_listeners.length > 0 &&
  notice(
    'warn',
    `This cluster is in ${security_mode} mode: any client that can connect has full access.`,
    paragraph(
      `Other machines can reach these listeners: ${exposed_listeners.join(', ')}. Switch to enforced mode to require a login.`,
    ),
  );
