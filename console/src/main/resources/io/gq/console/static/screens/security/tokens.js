import { allPages, api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { NONE, parseDuration } from '../../lib/format.js';
import { useApi, useResource } from '../../lib/resource.js';
import { route } from '../../lib/router.js';
import { ownName } from '../../lib/session.js';
import { actionButton, openAction } from '../../ui/action.js';
import { optional } from '../../ui/field.js';
import { Search } from '../../ui/filters.js';
import { ago, badge, code, link, muted, row } from '../../ui/inline.js';
import { card, panel, toolbar } from '../../ui/layout.js';
import { empty, loaded } from '../../ui/states.js';
import { pagedTable, table } from '../../ui/table.js';
import { component } from '../../vendor/vendor.js';
import { credentialsDenied } from './denied.js';
import { userLink } from './links.js';
import { reveal } from './secret.js';

/** @param {string} [shown] @param {string} [shownId] the id of the user on the screen */
const createToken = (shown = ownName(), shownId = undefined) =>
  openAction({
    title: 'Create token',
    about: 'A token has the permissions of its owner, but cannot create credentials. It is shown only once.',
    fields: {
      description: { label: 'Description', placeholder: 'What the token is for' },
      owner: { label: 'Owner', value: shown, required: true, half: true },
      expires: {
        label: 'Lifetime',
        value: '90d',
        placeholder: 'Unlimited',
        help: 'Such as 12h or 90d. Empty for unlimited.',
        half: true,
      },
    },
    command: ({ owner, expires, description }) =>
      cli('gq-admin create-token', [owner.trim() || 'USER'], { expires: expires.trim(), description }),
    async run({ owner, expires, description }) {
      const lifetime_ms = optional(expires.trim(), parseDuration);
      // The API takes 0 to mean unlimited.
      if (lifetime_ms === 0) throw new Error(`Invalid lifetime: ${expires} (expected: > 0, or empty for unlimited)`);
      const expected_id = owner.trim() === shown ? shownId : undefined;
      const created = await api('post', '/tokens', { expected_id }, { owner: owner.trim(), description, lifetime_ms });
      reveal('token', created.owner, created.token ?? '');
    },
  });

/** @param {Api['Token']} token */
const revokeToken = ({ id, owner, description }) =>
  openAction({
    title: `Revoke token ${id}`,
    about: `Permanently deletes this token of ${owner}${description && ` (${description})`}, and ends the sessions that use it.`,
    destructive: true,
    command: () => cli('gq-admin revoke-token', [id]),
    async run() {
      await api('delete', '/tokens/{token}', { token: id });
      return `Revoked token ${id}.`;
    },
  });

/** @param {Api['Token']} token */
function expiry({ expires_ms }) {
  if (!expires_ms) return muted('Never');
  return expires_ms <= Date.now() ? badge('Expired', 'bad') : ago(expires_ms);
}

/** @type {import('../../ui/table.js').Layout<Api['Token']>} */
const LAYOUT = {
  label: 'Tokens',
  id: ({ id }) => id,
  columns: [
    ['ID', ({ id }) => code(id)],
    ['Description', ({ description }) => description || muted(NONE), 'fill'],
    ['Created', ({ created_ms }) => ago(created_ms)],
    ['Expires', expiry],
    ['Actions', (token) => actionButton('Revoke', () => revokeToken(token), { kind: 'danger' }), 'actions'],
  ],
};

const noTokens = () => empty('security', 'No tokens', 'A token lets an application log in without a password.');

export const Tokens = component(() => {
  const { q, after } = route.value.query;
  const options = /** @type {const} */ ({ kind: 'primary', icon: 'plus', disabledBecause: credentialsDenied() });
  return card(
    toolbar(Search({ label: 'Search tokens' }), row(actionButton('Create token', createToken, options))),
    pagedTable(useApi('/tokens', { q, after }), {
      ...LAYOUT,
      columns: [
        ['Owner', ({ owner }) => (owner === ownName() ? link(owner, ['account']) : userLink(owner)), 'name'],
        ...LAYOUT.columns,
      ],
      filtered: q,
      empty: noTokens(),
    }),
  );
});

export const UserTokens = component(
  /** @param {{ owner: string, ownerId?: string }} props */
  ({ owner, ownerId }) => {
    const similar = useResource(owner, (abort) =>
      allPages((page) => api('get', '/tokens', { q: owner, ...page }, undefined, abort)),
    );
    return panel(
      'Tokens',
      loaded(similar, (tokens) =>
        table({ ...LAYOUT, rows: tokens.filter((token) => token.owner === owner), empty: noTokens() }),
      ),
      actionButton('Create token', () => createToken(owner, ownerId), { disabledBecause: credentialsDenied() }),
    );
  },
);
