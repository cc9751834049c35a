import { link } from '../../ui/inline.js';

/** Whether the broker has named a batch for the children of a job. @param {string} batch */
export const isChildren = (batch) => /^children-[\da-f]{27}$/.test(batch);

/** A cell would clip the end of a child's id, which is all that distinguishes it from its siblings. @param {string} id */
function shortId(id) {
  const [, batch = '', index] = /^(.*)-(\d+)$/.exec(id) ?? [];
  return isChildren(batch) ? `children-…${batch.slice(-6)}-${index}` : id;
}

/** @param {string} queue @param {Pick<Api['Job'], 'id' | 'key'>} job */
export const jobLink = (queue, { id, key }) => link(shortId(id), ['jobs', queue, id], { key });

/** @param {string} queue @param {string | undefined} batch */
export const batchLink = (queue, batch, text = batch) =>
  batch ? link(text, ['jobs', queue, 'batches', batch]) : undefined;
