import { href } from '../lib/router.js';

/** `key` opens the section after `g`. @type {{ name: import('../ui/icons.js').Icon, key: string, heading?: string }[]} */
export const SECTIONS = [
  { name: 'overview', key: 'o' },
  { name: 'topics', key: 't', heading: 'Streams' },
  { name: 'groups', key: 'g' },
  { name: 'transactions', key: 'x' },
  { name: 'routes', key: 'r' },
  { name: 'queues', key: 'q', heading: 'Work' },
  { name: 'exchanges', key: 'e' },
  { name: 'jobs', key: 'j' },
  { name: 'schedules', key: 's' },
  { name: 'brokers', key: 'b', heading: 'Cluster' },
  { name: 'partitions', key: 'p' },
  { name: 'moves', key: 'm' },
  { name: 'connections', key: 'c' },
  { name: 'doctor', key: 'd' },
  { name: 'security', key: 'u' },
];

/** @param {string} name */
export const sectionHref = (name) => href(name === 'overview' ? [] : [name]);
