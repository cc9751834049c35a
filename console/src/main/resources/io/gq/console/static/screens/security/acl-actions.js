import { api } from '../../lib/api.js';
import { plural } from '../../lib/format.js';
import { openAction } from '../../ui/action.js';
import { table } from '../../ui/table.js';
import { ACL_COLUMNS, describeAcl } from './acl-columns.js';
import { aclCommand, checkWildcard, PRESETS, principalOf } from './acl-rules.js';

/** @import { Field } from '../../ui/field.js' */

const OPERATIONS = [
  'read',
  'write',
  'create',
  'delete',
  'alter',
  'describe',
  'describe-configs',
  'alter-configs',
  'all',
];

/** Each preset has its own fields, named `PRESET.FIELD`. @type {Record<string, Record<string, Field>>} */
const PRESET_FIELDS = {
  producer: { topic: { label: 'Topic', required: true, half: false } },
  consumer: { topic: { label: 'Topic', required: true }, group: { label: 'Group', required: true } },
  worker: { group: { label: 'Queue', required: true }, topic: { label: 'Topic', placeholder: 'Same as the queue' } },
  enqueuer: { group: { label: 'Queue', required: true }, topic: { label: 'Topic', placeholder: 'Same as the queue' } },
  custom: {
    type: {
      label: 'Resource',
      value: 'topic',
      choices: [
        ['topic', 'Topic'],
        ['group', 'Group or queue'],
        ['transactional-id', 'Transactional ID'],
      ],
    },
    name: { label: 'Name', required: true },
    operation: { label: 'Operation', value: 'read', choices: OPERATIONS },
    permission: { label: 'Permission', value: 'allow', choices: ['allow', 'deny'] },
  },
  cluster: {
    operation: {
      label: 'Operation',
      value: 'describe',
      choices: ['describe', 'alter', 'create', 'describe-configs', 'alter-configs', 'idempotent-write', 'all'],
      help: 'With alter, a user can grant any permission.',
    },
    permission: { label: 'Permission', value: 'allow', choices: ['allow', 'deny'] },
  },
};

/** @param {Record<string, string>} values @returns {Api['Acl'][]} */
function aclsOf({ principal = '', preset = '', pattern, host = '', ...others }) {
  const value = (/** @type {string} */ name) => others[`${preset}.${name}`]?.trim() ?? '';
  const rights =
    preset in PRESETS
      ? PRESETS[/** @type {keyof typeof PRESETS} */ (preset)](value('topic'), value('group'))
      : [[value('operation'), value('type') || 'cluster', value('name')]];
  return rights.map(
    ([operation, resource_type, name]) =>
      /** @type {Api['Acl']} */ ({
        principal: principalOf(principal),
        permission: value('permission') || 'allow',
        operation,
        resource_type,
        ...(resource_type !== 'cluster' && { name, pattern }),
        host: host.trim() || '*',
      }),
  );
}

export function grant(principal = '') {
  const presetFields = Object.entries(PRESET_FIELDS).flatMap(([preset, fields]) =>
    Object.entries(fields).map(([name, field]) => [
      `${preset}.${name}`,
      { half: true, ...field, when: ['preset', preset] },
    ]),
  );
  /** @type {Record<string, Field>} */
  const fields = {
    principal: {
      label: 'Principal',
      value: principal,
      required: true,
      help: 'A user, Role:NAME, or * for all users. For the issuer corp, write corp:ann or Role:corp:staff.',
    },
    preset: {
      label: 'Access',
      value: 'producer',
      choices: [
        ['producer', 'Producer: writes to a topic'],
        ['consumer', 'Consumer: reads a topic in a group'],
        ['worker', 'Worker: processes a queue'],
        ['enqueuer', 'Job producer: enqueues jobs'],
        ['custom', 'One operation on a resource'],
        ['cluster', 'One operation on the cluster'],
      ],
    },
    ...Object.fromEntries(presetFields),
    pattern: {
      label: 'Match',
      value: 'literal',
      half: true,
      choices: [
        ['literal', 'Exact names, or * for all'],
        ['prefixed', 'Prefixes'],
      ],
    },
    host: { label: 'From IP address', placeholder: 'Any', half: true },
  };
  openAction({
    title: 'Add ACLs',
    about: 'A denial overrides every grant, and what is not granted is denied.',
    fields,
    command: (values) => aclCommand('grant', aclsOf(values)),
    async plan(values) {
      const acls = aclsOf(values);
      acls.forEach(checkWildcard);
      return acls;
    },
    review: (rows) => table({ label: 'New ACLs', rows, columns: ACL_COLUMNS.slice(1, 4) }),
    async run(_, items) {
      await api('post', '/acls', {}, { items });
      return `Added ${plural(items.length, 'ACL')}.`;
    },
  });
}

/** @param {Api['Acl']} acl */
export const revoke = (acl) =>
  openAction({
    title: 'Remove ACL',
    about: `Removes the ACL that ${describeAcl(acl)}. This applies immediately, also to open sessions.`,
    destructive: true,
    command: () => aclCommand('revoke', [acl]),
    async run() {
      const { deleted } = await api('post', '/acls/delete', {}, { items: [acl] });
      return deleted ? 'Removed the ACL.' : 'The ACL had already been removed.';
    },
  });
