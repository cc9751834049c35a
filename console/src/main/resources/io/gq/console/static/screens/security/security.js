import { route } from '../../lib/router.js';
import { Heading, tabs } from '../../ui/layout.js';
import { Acls } from './acls.js';
import { AuditLog } from './audit.js';
import { loginRequired } from './denied.js';
import { Issuers } from './issuers.js';
import { modeTab } from './mode.js';
import { Quotas } from './quotas.js';
import { Tenants } from './tenants.js';
import { Tokens } from './tokens.js';
import { Users } from './users.js';

/** @type {[tab: string, label: string, view: () => View][]} */
const TABS = [
  ['', 'Users', () => loginRequired() || Users()],
  ['tokens', 'Tokens', () => loginRequired() || Tokens()],
  ['issuers', 'Issuers', () => loginRequired() || Issuers()],
  ['acls', 'ACLs', () => loginRequired() || Acls()],
  ['quotas', 'Quotas', () => loginRequired() || Quotas()],
  ['tenants', 'Tenants', () => loginRequired() || Tenants()],
  ['audit', 'Audit log', () => AuditLog()],
  ['mode', 'Mode', modeTab],
];

export function securityScreen() {
  const [, , view] = TABS.find(([tab]) => tab === route.value.query.tab) ?? TABS[0] ?? [];
  return [
    Heading({ title: 'Security', about: 'Who can log in, what they may do, and how much they may use.' }),
    tabs(
      'tab',
      TABS.map(([tab, label]) => [tab, label]),
    ),
    view?.(),
  ];
}
