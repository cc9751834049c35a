import { allPages, api } from '../../lib/api.js';
import { cli } from '../../lib/cli.js';
import { bytes, count, exactBytes, parseBytes } from '../../lib/format.js';
import { useApi } from '../../lib/resource.js';
import { route } from '../../lib/router.js';
import { session } from '../../lib/session.js';
import { actionButton, openAction } from '../../ui/action.js';
import { Search } from '../../ui/filters.js';
import { link, meter, muted, row } from '../../ui/inline.js';
import { card, toolbar } from '../../ui/layout.js';
import { empty } from '../../ui/states.js';
import { pagedTable } from '../../ui/table.js';
import { component } from '../../vendor/vendor.js';
import { denied } from './denied.js';

/** Creates a tenant, or changes the given one. @param {Api['Tenant']} [tenant] */
function setTenant(tenant) {
  /** @param {string} label @param {number | undefined} limit @param {(limit: number) => string} format */
  const limitField = (label, limit, format) => ({ label, value: limit ? format(limit) : '', placeholder: 'Unlimited' });
  /** @param {{ name?: string }} values */
  const nameOf = ({ name = '' }) => tenant?.name ?? name.trim();
  const unlimited = tenant && '0';

  openAction({
    title: tenant ? `Change limits of ${tenant.name}` : 'Create tenant',
    about: tenant
      ? 'Lowering a limit deletes nothing. At the limit of stored bytes, writes to the topics of the tenant fail.'
      : 'A tenant owns the topics, groups, queues and users whose names start with its name and a dot, including existing ones. Its users reach nothing else.',
    fields: {
      ...(!tenant && { name: { label: 'Name', required: true, help: 'Letters, digits, underscores and dashes.' } }),
      topics: { ...limitField('Topics', tenant?.topics_max, String), type: 'number', half: true },
      partitions: { ...limitField('Partitions', tenant?.partitions_max, String), type: 'number', half: true },
      size: {
        ...limitField('Stored bytes', tenant?.bytes_max, exactBytes),
        help: 'Such as 50GB, counting one replica.',
      },
    },
    command: (values) =>
      cli('gq-admin set-tenant', [nameOf(values) || 'NAME'], {
        'max-topics': values.topics || unlimited,
        'max-partitions': values.partitions || unlimited,
        'max-bytes': values.size.trim() || unlimited,
      }),
    async run(values) {
      const name = nameOf(values);
      const limits = {
        topics_max: Number(values.topics),
        partitions_max: Number(values.partitions),
        bytes_max: parseBytes(values.size.trim() || '0'),
      };
      // The request would replace the limits of an existing tenant.
      const similar = tenant ? [] : await allPages((page) => api('get', '/tenants', { q: name, ...page }));
      if (similar.some((other) => other.name === name)) throw new Error(`Tenant ${name} already exists.`);
      await api('put', '/tenants/{tenant}', { tenant: name, expected_id: tenant?.current_id }, limits);
      return tenant ? `Changed the limits of ${name}.` : `Created tenant ${name}.`;
    },
  });
}

/** @param {Api['Tenant']} shown */
const deleteTenant = ({ name: tenant, current_id: expected_id }) =>
  openAction({
    title: `Delete tenant ${tenant}`,
    about: 'Its topics remain, without limits. Delete its users first.',
    destructive: true,
    confirm: tenant,
    command: () => cli('gq-admin delete-tenant', [tenant]),
    async run() {
      await api('delete', '/tenants/{tenant}', { tenant, expected_id });
      return `Deleted tenant ${tenant}.`;
    },
  });

/** @param {number} used @param {number} limit @param {(amount: number) => string} format */
function usage(used, limit, format) {
  if (!limit) return [format(used), muted(' (unlimited)')];
  const tone = used < 0.85 * limit ? 'info' : 'warn';
  return meter(Math.min(1, used / limit), `${format(used)} of ${format(limit)}`, used >= limit ? 'bad' : tone);
}

/** @type {import('../../ui/table.js').Column<Api['Tenant']>[]} */
const COLUMNS = [
  ['Tenant', ({ name }) => link(name, ['topics'], { q: `${name}.` }), 'name'],
  ['Topics', ({ topics, topics_max }) => usage(topics, topics_max, count)],
  ['Partitions', ({ partitions, partitions_max }) => usage(partitions, partitions_max, count)],
  ['Stored', (tenant) => usage(tenant.bytes, tenant.bytes_max, bytes)],
];

/** @type {import('../../ui/table.js').Column<Api['Tenant']>} */
const ACTIONS = [
  'Actions',
  (tenant) => [
    actionButton('Edit', () => setTenant(tenant)),
    actionButton('Delete', () => deleteTenant(tenant), { kind: 'danger' }),
  ],
  'actions',
];

export const Tenants = component(() => {
  const { q, after } = route.value.query;
  const tenants = useApi('/tenants', { q, after });
  // The users of a tenant see it, but never change it.
  const operator = session.value?.may_describe_cluster;
  return (
    denied(tenants, 'the permission to describe the cluster, or to belong to a tenant') ||
    card(
      toolbar(
        Search({ label: 'Search tenants' }),
        operator && row(actionButton('Create tenant', setTenant, { kind: 'primary', icon: 'plus' })),
      ),
      pagedTable(tenants, {
        label: 'Tenants',
        id: ({ name }) => name,
        columns: operator ? [...COLUMNS, ACTIONS] : COLUMNS,
        filtered: q,
        empty: empty('groups', 'No tenants', 'A tenant gives a team its own names, administrators and limits.'),
      }),
    )
  );
});
