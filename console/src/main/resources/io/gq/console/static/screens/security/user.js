import { NONE } from '../../lib/format.js';
import { ownName } from '../../lib/session.js';
import { actionButton } from '../../ui/action.js';
import { link, row } from '../../ui/inline.js';
import { card, facts, Heading } from '../../ui/layout.js';
import { empty, loaded } from '../../ui/states.js';
import { UserAcls } from './acls.js';
import { credentialsDenied, denied, loginRequired, NEEDS_ADMIN } from './denied.js';
import { UserQuotas } from './quotas.js';
import { UserTokens } from './tokens.js';
import { alterUser, changePassword, deleteUser, setDisabled, setPassword } from './user-actions.js';
import { kindBadge, logins, roleLinks, stateBadge, useUser } from './users.js';

/** @param {Api['User']} user */
function actions(user) {
  const { name, disabled } = user;
  const options = { disabledBecause: credentialsDenied() };
  return [
    actionButton('Edit', () => alterUser(user)),
    name === ownName()
      ? actionButton('Change password', () => changePassword(name), options)
      : actionButton('Set password', () => setPassword(user), options),
    actionButton(disabled ? 'Enable' : 'Disable', () => setDisabled(user, !disabled)),
    actionButton('Delete', () => deleteUser(user), { kind: 'danger' }),
  ];
}

/** @param {Api['User']} user */
const details = (user) => [
  card(
    facts({
      Login: logins(user),
      Tenant: user.tenant ? link(user.tenant, ['security'], { tab: 'tenants', q: user.tenant }) : NONE,
      Roles: roleLinks(user),
      Activity: link('Audit log', ['security'], { tab: 'audit', principal: user.name }),
    }),
  ),
  UserAcls({ user }),
  UserTokens({ owner: user.name, ownerId: user.current_id }),
  UserQuotas({ user: user.name }),
];

/** @param {string} name */
export function userScreen(name) {
  const resource = useUser(name);
  const user = resource.data?.user;
  const missing = 'It may have been deleted, or be the name in a client certificate, which needs no user.';
  return [
    Heading({
      title: name,
      parents: [link('Users', ['security'])],
      status: user && row(kindBadge(user), stateBadge(user)),
      actions: user && actions(user),
    }),
    loginRequired() ||
      denied(resource, NEEDS_ADMIN) ||
      loaded(resource, () => (user ? details(user) : card(empty('search', 'No such user', missing)))),
  ];
}
