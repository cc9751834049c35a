import { link } from '../../ui/inline.js';

/** @param {string} queue @param {Pick<Api['Job'], 'id' | 'key'>} job */
export const jobLink = (queue, { id, key }) => link(id, ['jobs', queue, id], { key });

/** @param {string} queue @param {string | undefined} batch */
export const batchLink = (queue, batch, text = batch) =>
  batch ? link(text, ['jobs', queue, 'batches', batch]) : undefined;
