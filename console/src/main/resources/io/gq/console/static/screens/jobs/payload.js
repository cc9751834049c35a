import { JsonSource } from '../../lib/json-source.js';

/** @type {import('../../ui/field.js').Field} */
export const PAYLOAD_FIELD = {
  label: 'Payload',
  type: 'textarea',
  help: 'A JSON object or array reaches the handler as JSON, and anything else as text.',
};

/** @param {string} text */
export function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/**
 * The fields of a job for a payload that was typed into a form.
 * @param {string} text @param {string} [encoding] text, json or base64; by default, as the help of the field describes
 */
export function payloadFields(text, encoding) {
  if (!text) return {};
  if (encoding === 'base64') return { payload_base64: text };
  const json = encoding ? encoding === 'json' : /^\s*[[{]/.test(text);
  return { payload: json && isJson(text) ? new JsonSource(text) : text };
}

/** @param {string} text @param {string} encoding */
export function checkPayload(text, encoding) {
  if (text && encoding === 'json' && !isJson(text)) throw new Error('The payload is not valid JSON.');
}
