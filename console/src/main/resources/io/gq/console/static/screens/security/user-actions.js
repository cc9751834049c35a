import { api } from '../../lib/api.js';
import { cli, quote } from '../../lib/cli.js';
import { navigate } from '../../lib/router.js';
import { changeOwnPassword, ownName, session } from '../../lib/session.js';
import { openAction } from '../../ui/action.js';
import { reveal } from './secret.js';

/** @import { Field } from '../../ui/field.js' */

export const KINDS = { user: 'User', tenant_admin: 'Tenant administrator', superuser: 'Superuser' };

/** @param {Api['User']} user */
export function kindOf({ superuser, tenant_admin }) {
  if (superuser) return 'superuser';
  return tenant_admin ? 'tenant_admin' : 'user';
}

/** Only those who see the whole cluster can be superusers, who alone create others. @returns {Field} */
const kindField = (value = 'user') => ({
  label: 'Kind',
  value,
  choices: Object.entries(KINDS).filter(([kind]) => kind !== 'superuser' || session.value?.may_describe_cluster),
  help: 'A superuser may do everything. A tenant administrator manages the users and ACLs of their tenant.',
});

const ROLES = { label: 'Roles', help: 'Separated by commas. The ACLs of each role apply to the user.' };
const PASSWORD_FILE = 'new.password';

/** @param {string} text */
const roleList = (text) => text.split(/[\s,]+/).filter(Boolean);

/** @param {Field['when']} [when] @returns {Record<'password' | 'repeated', Field>} */
const passwordFields = (when) => ({
  password: {
    label: 'New password',
    type: 'password',
    required: true,
    half: true,
    when,
    help: 'At least 8 ASCII characters.',
  },
  repeated: { label: 'Repeat password', type: 'password', required: true, half: true, when },
});

/** @param {{ password: string, repeated: string }} values */
function typedPassword({ password, repeated }) {
  if (password !== repeated) throw new Error('The two passwords differ. Type them again.');
  return password;
}

/** @param {{ login: string, password: string, repeated: string }} values @returns {Api['NewPassword']} */
const newPassword = (values) =>
  values.login === 'typed' ? { password: typedPassword(values) } : { generate_password: values.login === 'generated' };

/** @type {[string, string][]} */
const PASSWORD_CHOICES = [
  ['generated', 'Generate a password'],
  ['typed', 'Type a password'],
];

/** @param {string} name @param {string} consequence */
const ifSelf = (name, consequence) => (name === ownName() ? ` This is your own user: ${consequence}` : '');

export const createUser = () =>
  openAction({
    title: 'Create user',
    about: 'Unless it is a superuser, a new user may do nothing until an ACL allows it.',
    fields: {
      name: {
        label: 'Name',
        required: true,
        help: 'Letters, digits and . _ @ -. The users of a tenant start with its name and a dot.',
      },
      login: {
        label: 'Login',
        value: 'generated',
        choices: [
          ...PASSWORD_CHOICES,
          ['certificate', 'A client certificate with this name'],
          ['tokens', 'Tokens only'],
        ],
      },
      ...passwordFields(['login', 'typed']),
      kind: kindField(),
      roles: ROLES,
    },
    command: ({ name, login, kind, roles }) =>
      cli('gq-admin create-user', [name.trim() || 'NAME'], {
        'password-file': login === 'typed' && PASSWORD_FILE,
        certificate: login === 'certificate',
        'no-password': login === 'tokens',
        superuser: kind === 'superuser',
        'tenant-admin': kind === 'tenant_admin',
        role: roleList(roles).join(),
      }),
    async run(values) {
      const name = values.name.trim();
      const body = {
        name,
        superuser: values.kind === 'superuser',
        tenant_admin: values.kind === 'tenant_admin',
        certificate_login: values.login === 'certificate',
        roles: roleList(values.roles),
        ...newPassword(values),
      };
      const { password } = await api('post', '/users', {}, body);
      if (password) reveal('password', name, password);
      return `Created user ${name}.`;
    },
  });

/** @param {Api['User']} user */
export function alterUser(user) {
  /** Only what was edited is sent, because each field needs its own permission. @param {Record<string, string>} values */
  function changes({ kind, certificate, roles = '' }) {
    /** @template T @param {T} now @param {T} before */
    const changed = (now, before) => (String(now) === String(before) ? undefined : now);
    return {
      ...(kind !== kindOf(user) && {
        superuser: changed(kind === 'superuser', user.superuser),
        tenant_admin: changed(kind === 'tenant_admin', user.tenant_admin),
      }),
      certificate_login: changed(certificate === 'true', user.certificate_login),
      roles: changed(roleList(roles), user.roles),
    };
  }
  /** @param {Api['UserChange']} change */
  const isEmpty = (change) => Object.values(change).every((value) => value === undefined);

  openAction({
    title: `Change user ${user.name}`,
    about: `Applies immediately, also to open sessions.${ifSelf(user.name, 'you cannot restore a privilege that you give up.')}`,
    fields: {
      kind: kindField(kindOf(user)),
      roles: { ...ROLES, value: user.roles.join(', ') },
      certificate: {
        label: 'Login with a client certificate',
        value: String(user.certificate_login),
        choices: [
          ['false', 'Not allowed'],
          ['true', 'Allowed'],
        ],
      },
    },
    command(values) {
      const change = changes(values);
      if (isEmpty(change)) return '';
      // An empty value removes all roles, but `cli` omits empty options.
      const program = `gq-admin alter-user${change.roles?.length === 0 ? ` --roles ${quote('')}` : ''}`;
      return cli(program, [user.name], {
        superuser: change.superuser?.toString(),
        'tenant-admin': change.tenant_admin?.toString(),
        certificate: change.certificate_login?.toString(),
        roles: change.roles?.join(),
      });
    },
    async run(values) {
      const change = changes(values);
      if (isEmpty(change)) return 'Nothing was changed.';
      await api('patch', '/users/{user}', { user: user.name, expected_id: user.current_id }, change);
      return `Changed user ${user.name}.`;
    },
  });
}

/** @param {Api['User']} shown */
export const setPassword = ({ name: user, current_id: expected_id }) =>
  openAction({
    title: `Set password of ${user}`,
    about: 'Ends the sessions that used the old password. Tokens stay valid.',
    fields: {
      login: { label: 'Password', value: 'generated', choices: PASSWORD_CHOICES },
      ...passwordFields(['login', 'typed']),
    },
    command: ({ login }) =>
      cli('gq-admin set-password', [user], { 'password-file': login === 'typed' && PASSWORD_FILE }),
    async run(values) {
      const { password } = await api('put', '/users/{user}/password', { user, expected_id }, newPassword(values));
      if (password) reveal('password', user, password);
      return `Changed the password of ${user}.`;
    },
  });

/** It is typed, because a generated one would be lost if the session ended before it was copied. @param {string} user */
export const changePassword = (user) =>
  openAction({
    title: 'Change password',
    about: 'Ends your other sessions that used the old password, including those of applications. Tokens stay valid.',
    fields: passwordFields(),
    command: () => cli('gq-admin set-password', [user], { 'password-file': PASSWORD_FILE }),
    async run(values) {
      await changeOwnPassword(user, typedPassword(values));
      return 'Changed your password.';
    },
  });

/** @param {Api['User']} shown @param {boolean} disabled */
export const setDisabled = ({ name: user, current_id: expected_id }, disabled) =>
  openAction({
    title: `${disabled ? 'Disable' : 'Enable'} user ${user}`,
    about: disabled
      ? `Blocks all logins and ends the user's sessions. The password, tokens and ACLs are kept.${ifSelf(user, 'you lock yourself out.')}`
      : 'The user can log in again with the same password and tokens.',
    destructive: disabled,
    confirm: user === ownName() ? user : undefined,
    command: () => cli(`gq-admin ${disabled ? 'disable' : 'enable'}-user`, [user]),
    async run() {
      await api('patch', '/users/{user}', { user, expected_id }, { disabled });
      return `${disabled ? 'Disabled' : 'Enabled'} user ${user}.`;
    },
  });

/** @param {Api['User']} shown */
export const deleteUser = ({ name: user, current_id: expected_id }) =>
  openAction({
    title: `Delete user ${user}`,
    about: `Permanently deletes the user with all tokens, ACLs and quotas. A client certificate with this name can still connect; to block it, disable the user instead.${ifSelf(user, 'you lock yourself out.')}`,
    destructive: true,
    confirm: user,
    command: () => cli('gq-admin delete-user', [user]),
    async run() {
      await api('delete', '/users/{user}', { user, expected_id });
      navigate(['security']);
      return `Deleted user ${user}.`;
    },
  });
