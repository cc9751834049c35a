import { link } from '../../ui/inline.js';

/** @param {string} queue @param {Api['Job']} job */
export const jobLink = (queue, { id, key }) => link(id, ['jobs', queue, id], { key });

/** @param {string} queue @param {string | undefined} batch */
export const batchLink = (queue, batch) => (batch ? link(batch, ['jobs', queue, 'batches', batch]) : undefined);
