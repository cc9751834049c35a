import { loginWanted, logOut } from '../lib/session.js';
import { icon } from '../ui/icons.js';
import { toast } from '../ui/overlays.js';
import { notice, paragraph } from '../ui/states.js';
import { html } from '../vendor/vendor.js';

function showLogin() {
  loginWanted.value = true;
}

/** @param {Api['Session']} session */
export function accountButton({ csrf_token }) {
  const leave = () => logOut().catch((error) => toast(error.message, 'bad'));
  return csrf_token
    ? html`<button class="nav-item" onClick=${leave}>${icon('account')}Log out</button>`
    : html`<button class="nav-item" onClick=${showLogin}>${icon('account')}Log in</button>`;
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
