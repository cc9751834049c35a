import { NONE } from '../../lib/format.js';
import { userName } from '../../lib/session.js';
import { link, muted } from '../../ui/inline.js';

/** A user of an identity provider, such as `corp:ann`, has only ACLs. @param {string} name */
export const userLink = (name) =>
  name.includes(':')
    ? link(name, ['security'], { tab: 'acls', principal: `User:${name}` })
    : link(name, ['security', 'users', name]);

/** A caller, such as `user:alice`. Brokers and anonymous callers have no page. @param {string} principal */
export function principalLink(principal) {
  const name = userName(principal);
  return name === principal || name === 'anonymous' ? muted(name || NONE) : userLink(name);
}

/** @param {string} role */
export const roleLink = (role) => link(role, ['security'], { tab: 'acls', principal: `Role:${role}` });
