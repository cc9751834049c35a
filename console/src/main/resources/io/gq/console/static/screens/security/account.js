import { ownName, session } from '../../lib/session.js';
import { actionButton } from '../../ui/action.js';
import { code } from '../../ui/inline.js';
import { card, Heading } from '../../ui/layout.js';
import { table } from '../../ui/table.js';
import { credentialsDenied, loginRequired } from './denied.js';
import { UserTokens } from './tokens.js';
import { changePassword } from './user-actions.js';

/** A user of an identity provider has no credentials here. @param {string} name @param {Api['Session']} caller */
const providerAccount = (name, { roles }) => [
  Heading({
    title: 'Your account',
    about: 'Your identity provider manages it. An administrator grants access to your user or your roles.',
  }),
  card(
    table({
      label: 'Your principals',
      rows: [`User:${name}`, ...roles.map((role) => `Role:${role}`)],
      columns: [['Principal', code, 'wrap']],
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
