import { isForbidden } from '../../lib/api.js';
import { ownName, session, showLogin } from '../../lib/session.js';
import { button, command } from '../../ui/buttons.js';
import { icon } from '../../ui/icons.js';
import { card, Heading } from '../../ui/layout.js';
import { empty } from '../../ui/states.js';
import { html } from '../../vendor/vendor.js';

export const NEEDS_ALTER = 'the permission to alter the cluster';
export const NEEDS_ADMIN = 'the permission to describe the cluster, or to be the administrator of a tenant';

/** @param {string} need */
const noAccess = (need) => card(empty('security', 'You do not have access', `To see this, you need ${need}.`));

/**
 * Explains which permission is missing, if the broker denied the request.
 * @param {import('../../lib/resource.js').Resource<unknown>} resource @param {string} need
 */
export const denied = ({ error }, need) => isForbidden(error) && noAccess(need);

/** Guards a screen that describes the cluster. @param {string} title @param {(...params: string[]) => View} screen */
export const needsCluster =
  (title, screen) =>
  (/** @type {string[]} */ ...params) =>
    session.value?.may_describe_cluster
      ? screen(...params)
      : [Heading({ title }), noAccess('the permission to describe the cluster')];

/** Asks an anonymous caller to log in. */
export const loginRequired = () =>
  !ownName() &&
  card(html`<div class="empty">
    ${icon('security')}<strong>Log in to manage security</strong>
    <p class="muted">This needs a login in every security mode. If the cluster has no users yet, create the first superuser:</p>
    ${command('gq-admin create-user admin --superuser')}${button('Log in', showLogin, { kind: 'primary' })}
  </div>`);

/** Why the caller cannot create passwords and tokens. */
export function credentialsDenied() {
  const method = session.value?.login_method;
  const who = (method === 'token' && 'A token') || (method === 'oidc' && 'A user of an identity provider');
  return who && `${who} cannot create credentials. Log in with a password or certificate.`;
}
