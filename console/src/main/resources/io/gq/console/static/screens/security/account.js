import { ownName, session } from '../../lib/session.js';
import { actionButton } from '../../ui/action.js';
import { code } from '../../ui/inline.js';
import { card, facts, Heading } from '../../ui/layout.js';
import { credentialsDenied, loginRequired } from './denied.js';
import { UserTokens } from './tokens.js';
import { changePassword } from './user-actions.js';

/** A user of an identity provider has no credentials here. @param {string} name @param {Api['Session']} caller */
const providerAccount = (name, { roles }) => [
  Heading({
    title: 'Your account',
    about: 'Your identity provider manages it. An administrator grants access to these names.',
  }),
  card(
    facts({
      Principal: code(`User:${name}`),
      Roles: roles.length ? roles.map((role, i) => [i > 0 && ', ', code(`Role:${role}`)]) : 'None',
    }),
  ),
];

/** What every user may manage without a permission. */
export function accountScreen() {
  const name = ownName();
  if (!name) return [Heading({ title: 'Your account' }), loginRequired()];
  if (session.value?.login_method === 'oidc') return providerAccount(name, session.value);
  return [
    Heading({
      title: 'Your account',
      about: `You are logged in as ${name} with a ${session.value?.login_method}.`,
      actions: actionButton('Change password', () => changePassword(name), { disabledBecause: credentialsDenied() }),
    }),
    UserTokens({ owner: name }),
  ];
}
