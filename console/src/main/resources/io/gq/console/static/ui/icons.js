import { html } from '../vendor/vendor.js';

const RING = 'M12 3a9 9 0 1 0 .01 0';
const PATHS = {
  overview: 'M3 13h4l3-8 4 14 3-6h4',
  topics: 'M4 6h11M4 12h16M4 18h8M19 6h1M16 18h1',
  groups: 'M9 4a3.5 3.5 0 1 0 .01 0M3 20c0-7 12-7 12 0M16 5c3 1 3 5 0 6M18 15c2 1 3 3 3 5',
  transactions: 'M7 4H4v16h3M17 4h3v16h-3M8.5 12l2.5 3 4.5-6',
  routes: 'M3 12h6l5-6h7M9 12l5 6h7M18 3l3 3-3 3M18 15l3 3-3 3',
  queues: 'M3 13l3-8h12l3 8v6H3zh5l2 3h4l2-3h5',
  exchanges: 'M3 12h5M12 8a4 4 0 1 0 .01 0M16 12h5M15 9l5-4M15 15l5 4',
  jobs: 'M13 3L5 14h6v7l8-11h-6z',
  schedules: `${RING}M12 7v5l3 2`,
  partitions: 'M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h6v6h-6z',
  brokers: 'M3 4h18v7H3zM3 14h18v7H3zM7 7.5h1M7 17.5h1',
  moves: 'M4 8h16l-4-4M20 16H4l4 4',
  connections: 'M9 3v5M15 3v5M6 8h12v3a6 6 0 0 1-12 0zM12 17v4',
  doctor: 'M9 3h6v6h6v6h-6v6H9v-6H3V9h6z',
  security: 'M12 3l8 3v6c0 5-4 8-8 9-4-1-8-4-8-9V6z',
  good: `${RING}M8 12l3 3 5-6`,
  info: `${RING}M12 11v5M12 8v.01`,
  warn: 'M12 3l10 17H2zM12 10v4M12 17v.01',
  bad: `${RING}M12 7v6M12 16v.01`,
  search: 'M11 4a7 7 0 1 0 .01 0M16 16l5 5',
  plus: 'M12 5v14M5 12h14',
  close: 'M6 6l12 12M18 6L6 18',
  check: 'M5 12l5 5 9-10',
  copy: 'M9 9h11v11H9zM5 15H4V4h11v1',
  play: 'M7 4l13 8-13 8z',
  pause: 'M8 5v14M16 5v14',
  leader: 'M3 7l5 5 4-7 4 7 5-5-2 12H5z',
  theme: 'M20 14A8.5 8.5 0 1 1 10 4c-2 7 3 12 10 10',
  keyboard: 'M2 6h20v12H2zM8 14h8M7 10h.01M12 10h.01M17 10h.01',
  account: 'M12 4a4 4 0 1 0 .01 0M4 21c0-8 16-8 16 0',
  menu: 'M4 6h16M4 12h16M4 18h16',
};

/** @typedef {keyof typeof PATHS} Icon */

/** @param {Icon} name */
export const icon = (name) =>
  html`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d=${PATHS[name]} /></svg>`;
