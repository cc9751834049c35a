import { api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { capitalize, dateTime, NONE, plural } from '../../lib/format.js';
import { openAction } from '../../ui/action.js';
import { button, command } from '../../ui/buttons.js';
import { field } from '../../ui/field.js';
import { muted } from '../../ui/inline.js';
import { closeDialog, openDialog } from '../../ui/overlays.js';
import { failure, notice, paragraph } from '../../ui/states.js';
import { table } from '../../ui/table.js';
import { component, html, useState } from '../../vendor/vendor.js';
import { ACL_COLUMNS } from './acl-columns.js';
import { DEFAULTS, issuerCommand, settingsOf, valuesOf } from './issuer-settings.js';
import { describeEntity } from './quota-actions.js';

/** @import { Name } from './issuer-settings.js' */

/** @type {Record<Name, import('../../ui/field.js').Field>} */
const FIELDS = {
  url: { label: 'Issuer URL', required: true, help: 'The claim iss of its tokens, exactly.' },
  audiences: { label: 'Audiences', type: 'textarea', required: true, half: true, help: 'Values of aud, one per line.' },
  required: { label: 'Required claims', type: 'textarea', half: true, help: 'CLAIM=VALUE, one per line.' },
  user: {
    label: 'User claim',
    required: true,
    half: true,
    help: 'A name or a JSON pointer. Use oid for Microsoft Entra ID, and a custom claim for Okta.',
  },
  roles: { label: 'Roles claim', placeholder: 'None', half: true, help: 'Such as groups or /realm_access/roles.' },
  lifetime: { label: 'Maximum token lifetime', required: true, half: true },
  skew: { label: 'Clock skew', required: true, half: true },
  source: {
    label: 'Signing keys',
    choices: [
      ['discovery', 'Discover them at the issuer URL'],
      ['url', 'Fetch them from another URL'],
      ['fixed', 'Use fixed keys'],
    ],
  },
  keysUrl: { label: 'Keys URL', required: true, when: ['source', 'url'] },
  keys: { label: 'Public keys', type: 'textarea', required: true, help: 'A JWK set.', when: ['source', 'fixed'] },
};
const NAMES = /** @type {Name[]} */ (Object.keys(FIELDS));

/** @param {string} label @param {Api['Acl'][]} rows */
const aclTable = (label, rows) => table({ label, rows, columns: ACL_COLUMNS.slice(0, 4) });

/** @param {Api['Issuer']} previous @param {Api['Issuer']} issuer */
function differences(previous, issuer) {
  const [before, after] = [valuesOf(previous), valuesOf(issuer)];
  return NAMES.filter((name) => before[name] !== after[name]).map((name) => ({
    name,
    before: before[name],
    after: after[name],
  }));
}

/** @param {Name} name @param {string} text */
const shown = (name, text) => (text ? (name === 'keys' ? 'A JWK set' : text.replaceAll('\n', ', ')) : muted(NONE));

/** @param {Api['IssuerChange']} plan */
function reviewChange({ issuer, previous, grants }) {
  const keys = issuer.problem
    ? notice('warn', 'Its signing keys cannot be fetched, so logins may fail.', paragraph(capitalize(issuer.problem)))
    : notice('good', `Signing keys: ${issuer.key_ids.join(', ')}`);
  if (!previous) {
    return grants.length
      ? [keys, notice('warn', 'These existing grants will apply to its users.'), aclTable('Existing grants', grants)]
      : [keys, paragraph('Its users have no permissions until you add ACLs.')];
  }
  const changes = table({
    label: 'Changed settings',
    rows: differences(previous, issuer),
    columns: [
      ['Setting', ({ name }) => FIELDS[name].label],
      ['Now', ({ name, before }) => shown(name, before), 'wrap'],
      ['New', ({ name, after }) => shown(name, after), 'wrap'],
    ],
    empty: paragraph('Nothing changes.'),
  });
  return [keys, changes];
}

/** Adds an issuer, or changes the given one. @param {Api['Issuer']} [existing] */
export function setIssuer(existing) {
  const initial = existing ? valuesOf(existing) : DEFAULTS;
  const aliasOf = (/** @type {{ alias?: string }} */ { alias = '' }) => existing?.alias ?? alias.trim();
  const help = 'An alias such as acme.sso confines its users to the tenant acme.';
  /** @type {import('../../ui/action.js').Action<Name | 'alias', Api['IssuerChange']>} */
  const action = {
    title: existing ? `Change issuer ${existing.alias}` : 'Add issuer',
    about: existing
      ? 'A change ends the console sessions of its users, and their clients log in again.'
      : 'The cluster then accepts the JWTs of this provider. Its users are named ALIAS:SUBJECT, and their roles ALIAS:GROUP.',
    wide: true,
    fields: {
      ...(!existing && { alias: { label: 'Alias', required: true, help } }),
      ...Object.fromEntries(NAMES.map((name) => [name, { ...FIELDS[name], value: initial[name] }])),
    },
    command: (values) => issuerCommand(aliasOf(values), values, initial),
    async plan(values) {
      const issuer = aliasOf(values);
      const plan = await api('put', '/issuers/{issuer}', { issuer }, { ...settingsOf(values), dry_run: true });
      if (plan.previous && !existing) throw new Error(`Issuer ${issuer} already exists.`);
      return plan;
    },
    review: reviewChange,
    isEmpty: ({ previous, issuer }) => !!previous && !differences(previous, issuer).length,
    async run(values) {
      const issuer = aliasOf(values);
      await api('put', '/issuers/{issuer}', { issuer, expected_id: existing?.current_id }, settingsOf(values));
      return `${existing ? 'Changed' : 'Added'} issuer ${issuer}.`;
    },
  };
  openAction(action);
}

/** @param {Api['IssuerDeletion']} plan */
const reviewDeletion = ({ acls, quotas }) => [
  paragraph(`This also deletes ${plural(acls.length, 'ACL')} and ${plural(quotas.length, 'quota')}.`),
  aclTable('Deleted ACLs', acls),
  table({ label: 'Deleted quotas', rows: quotas, columns: [['Quota of', describeEntity, 'wrap']] }),
];

/** @param {Api['Issuer']} shown */
export const deleteIssuer = ({ alias: issuer, current_id: expected_id }) =>
  openAction({
    title: `Delete issuer ${issuer}`,
    about: 'The cluster stops accepting its JWTs, and the sessions of its users end.',
    destructive: true,
    wide: true,
    confirm: issuer,
    command: () => cli('gq-admin delete-issuer', [issuer]),
    plan: () => api('delete', '/issuers/{issuer}', { issuer, dry_run: 'true' }),
    review: reviewDeletion,
    async run() {
      await api('delete', '/issuers/{issuer}', { issuer, expected_id });
      return `Deleted issuer ${issuer}.`;
    },
  });

/** @param {Api['TokenCheck']} check */
const verdict = ({ accepted, user, roles, expires_ms = 0, problem }) =>
  accepted
    ? notice('good', `The token logs in as User:${user}.`, [
        paragraph(`Roles: ${roles.map((role) => `Role:${role}`).join(', ') || 'none'}`),
        paragraph(`Expires: ${dateTime(expires_ms)}`),
      ])
    : notice('bad', 'The cluster rejects this token.', paragraph(capitalize(problem ?? '')));

const TokenCheck = component(() => {
  const [token, setToken] = useState('');
  const [state, setState] = useState(
    /** @type {{ token?: string, check?: Api['TokenCheck'], error?: unknown }} */ ({}),
  );
  /** @param {Event} event */
  async function submit(event) {
    event.preventDefault();
    const result = await api('post', '/check-token', {}, { token }).then(
      (check) => ({ check }),
      (error) => ({ error }),
    );
    setState({ token, ...result });
  }
  return html`<form class="stack" onSubmit=${submit}>
    <p class="muted">Shows whom a JWT logs in as, or why it is rejected. The token is not stored or logged.</p>
    <div class="fields">${field('token', { label: 'JWT', type: 'textarea', required: true }, token, setToken)}</div>
    <div role="status">${state.token === token && (state.check ? verdict(state.check) : failure(state.error))}</div>
    <div><small>Equivalent command</small>${command('gq-admin check-token < token.jwt')}</div>
    <div class="row buttons">${button('Done', closeDialog)}<button class="button primary">Check</button></div>
  </form>`;
});

export const checkToken = () => openDialog('Check a token', TokenCheck());
