/** Valid JSON that is sent exactly as written. Parsing it would round large numbers. */
export class JsonSource {
  /** @param {string} text */
  constructor(text) {
    this.text = text;
  }
}

/** Like JSON.stringify, for a value that may contain a JsonSource. @param {unknown} value @returns {string | undefined} */
export function stringify(value) {
  if (value instanceof JsonSource) return value.text;
  if (Array.isArray(value)) return `[${value.map((item) => stringify(item) ?? 'null').join(',')}]`;
  if (value === null || typeof value !== 'object') return JSON.stringify(value);
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return `{${fields.map(([name, field]) => `${JSON.stringify(name)}:${stringify(field)}`).join(',')}}`;
}
