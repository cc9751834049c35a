import { capitalize, NONE, plural } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { route } from '../../lib/router.js';
import { session } from '../../lib/session.js';
import { actionButton } from '../../ui/action.js';
import { Search } from '../../ui/filters.js';
import { badge, code, link, muted, row } from '../../ui/inline.js';
import { card, toolbar } from '../../ui/layout.js';
import { empty, notice, paragraph } from '../../ui/states.js';
import { pagedTable } from '../../ui/table.js';
import { component } from '../../vendor/vendor.js';
import { denied } from './denied.js';
import { checkToken, deleteIssuer, setIssuer } from './issuer-actions.js';

const isProviderUser = () => session.value?.login_method === 'oidc';
const SUPERUSERS_ONLY = 'Only a superuser who logged in with a password or certificate can add or change an issuer.';

/** The broker rejects other users too, but the console cannot tell them from superusers. */
const changeOptions = () => ({
  disabledBecause: (isProviderUser() || session.value?.login_method === 'token') && SUPERUSERS_ONLY,
});

/** @param {Api['Issuer']} issuer */
function keys({ key_ids, problem }) {
  if (!key_ids.length) return problem ? badge('None', 'bad') : badge('Not fetched yet');
  return badge(plural(key_ids.length, 'key'), problem ? 'warn' : 'good');
}

/** @type {import('../../ui/table.js').Column<Api['Issuer']>[]} */
const COLUMNS = [
  ['Alias', ({ alias }) => link(alias, ['security'], { tab: 'acls', q: `:${alias}:` }), 'name'],
  ['URL', ({ url }) => url, 'wrap'],
  ['Audiences', ({ audiences }) => audiences.join(', '), 'wrap'],
  ['User claim', ({ user_claim }) => code(user_claim), 'name'],
  ['Roles claim', ({ roles_claim }) => (roles_claim ? code(roles_claim) : muted(NONE)), 'name'],
  ['Signing keys', keys],
  [
    'Actions',
    (issuer) => [
      actionButton('Edit', () => setIssuer(issuer), changeOptions()),
      actionButton('Delete', () => deleteIssuer(issuer), {
        kind: 'danger',
        disabledBecause: isProviderUser() && 'Only a superuser can delete an issuer.',
      }),
    ],
    'actions',
  ],
];

/** @param {Api['Issuer']} issuer */
const fetchWarning = ({ alias, problem }) =>
  problem && notice('warn', `The signing keys of ${alias} cannot be fetched.`, paragraph(capitalize(problem)));

export const Issuers = component(() => {
  const { q, after } = route.value.query;
  const issuers = useApi('/issuers', { q, after });
  return (
    denied(issuers, 'the permission to describe the cluster') ||
    card(
      toolbar(
        Search({ label: 'Search issuers' }),
        row(
          actionButton('Check a token', checkToken),
          actionButton('Add issuer', setIssuer, { kind: 'primary', icon: 'plus', ...changeOptions() }),
        ),
      ),
      issuers.data?.items.map(fetchWarning),
      pagedTable(issuers, {
        label: 'Issuers',
        id: ({ alias }) => alias,
        columns: COLUMNS,
        filtered: q,
        note: `The keys are those of broker ${session.value?.broker}`,
        empty: empty(
          'security',
          'No issuers',
          'An issuer lets people and applications log in through an OpenID Connect provider.',
        ),
      }),
    )
  );
});
