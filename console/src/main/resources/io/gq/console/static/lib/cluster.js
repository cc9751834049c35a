import { signal } from '../vendor/vendor.js';

/** The shell keeps these current for all screens. */
export const cluster = signal(/** @type {import('./resource.js').Resource<Api['Cluster']>} */ ({}));
export const readOnly = signal(false);

export const brokers = () => cluster.value.data?.brokers ?? [];

/** @param {number[]} ids @returns {[string, string][]} */
export const brokerChoices = (ids = brokers().map(({ id }) => id)) => ids.map((id) => [String(id), `Broker ${id}`]);

export const HEALTH_TONES = /** @type {const} */ ({ healthy: 'good', degraded: 'warn', unavailable: 'bad' });
