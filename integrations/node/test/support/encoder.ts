import type { Encoder } from 'gq-jobs';

/** Keeps sets. */
export const encoder: Encoder = {
  stringify: (value) => JSON.stringify(value, (_, part) => (part instanceof Set ? { $set: [...part] } : part)),
  parse: (text) => JSON.parse(text, (_, part) => (part?.$set ? new Set(part.$set) : part)),
};
