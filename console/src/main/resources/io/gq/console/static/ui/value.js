import { bytes } from '../lib/format.js';
import { indentJson } from '../lib/json.js';
import { component, html, signal, useMemo, useState } from '../vendor/vendor.js';
import { button, Copy } from './buttons.js';
import { base64, escaped, hasControls, hex, hexLines, octets } from './bytes.js';
import { select } from './filters.js';
import { badge, code, muted } from './inline.js';
import { panel } from './layout.js';
import { schemaOf } from './schema.js';

const PREVIEW_CHARS = 4096;
const COLORED_TOKENS_MAX = 20_000;

const ENCODERS = { Hex: hex, Escaped: escaped, Base64: base64 };
const BINARY_FORMATS = Object.keys(ENCODERS);

/** How bytes that are not UTF-8 are shown, on all screens. */
const binaryFormat = signal('Hex');

/** @param {string} format */
function setBinaryFormat(format) {
  binaryFormat.value = format;
}

/** @param {Api['Bytes'] | undefined} value */
export const isBinary = (value) => value?.encoding === 'base64';

/** A text that the API returns as a string, for the views of stored bytes. @param {string} data @returns {Api['Bytes']} */
export const textBytes = (data) => ({
  encoding: 'utf8',
  data,
  size: new TextEncoder().encode(data).length,
  truncated: false,
});

/** @param {Api['Bytes']} value @param {string} format */
const encode = (value, format) =>
  format in ENCODERS ? ENCODERS[/** @type {keyof typeof ENCODERS} */ (format)](value) : value.data;

export const binaryFormatSelect = () =>
  select(
    'Binary format',
    binaryFormat.value,
    [
      ['Hex', 'Binary as hex'],
      ['Escaped', 'Binary as escaped text'],
      ['Base64', 'Binary as Base64'],
    ],
    setBinaryFormat,
  );

/** @param {ReturnType<typeof schemaOf>} schema */
const schemaBadge = (schema) =>
  schema &&
  html`<span title="The first five bytes have the format of a schema registry's id. The registry was not queried."
    >${badge(`${schema.json ? 'schema' : 'possibly schema'} id ${schema.id}`)} </span>`;

/** The start of stored bytes, for a table cell. @param {Api['Bytes'] | undefined} value */
export function snippet(value, max = 300) {
  if (!value?.size) return muted(value ? 'empty' : 'null');
  const schema = schemaOf(value);
  const format = !schema?.json && (isBinary(value) ? binaryFormat.value : hasControls(value.data) && 'Escaped');
  const text = format ? encode(value, format) : (schema?.json ?? value.data);
  return [
    schemaBadge(schema),
    format && muted(`${format.toLowerCase()} `),
    code(text.length > max ? `${text.slice(0, max)}…` : text),
  ];
}

/** @param {string} token @param {number} index @param {string[]} tokens */
function colored(token, index, tokens) {
  if (token.startsWith('"')) return html`<span class=${tokens[index + 1] === ': ' ? 'info' : 'good'}>${token}</span>`;
  return /^[-\w]/.test(token) ? html`<span class="warn">${token}</span>` : token;
}

/** @param {string[]} tokens */
function preview(tokens) {
  let left = PREVIEW_CHARS;
  return tokens.slice(0, left).map((token) => {
    const kept = token.slice(0, left);
    left -= kept.length;
    return kept;
  });
}

/** @param {Api['Bytes']} value @param {string} name */
function download(value, name) {
  const href = URL.createObjectURL(new Blob([octets(value)], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  URL.revokeObjectURL(href);
}

const Viewer = component(
  /** @param {{ title: string, value: Api['Bytes'] }} props */
  ({ title, value }) => {
    const [chosen, setChosen] = useState('');
    const [all, setAll] = useState(false);
    const schema = useMemo(() => schemaOf(value), [value.data]);
    const source = schema?.json ?? value.data;
    const json = useMemo(() => indentJson(source), [source]);
    const binary = isBinary(value) && !json;
    const formats = [...(json ? ['JSON'] : []), ...(isBinary(value) ? [] : ['Text']), ...BINARY_FORMATS];
    const format = binary
      ? binaryFormat.value
      : chosen || (json ? 'JSON' : hasControls(value.data) ? 'Escaped' : 'Text');
    const text = useMemo(() => (format === 'JSON' ? source : encode(value, format)), [value.data, format]);
    const cut = !all && value.size > PREVIEW_CHARS;
    const content = useMemo(() => {
      const tokens = format === 'Hex' ? hexLines(value) : (format === 'JSON' && json) || [text];
      const shown = cut ? preview(tokens) : tokens;
      return format === 'JSON' && shown.length < COLORED_TOKENS_MAX ? shown.map(colored) : shown.join('');
    }, [value.data, format, cut]);
    return panel(
      title,
      html`<pre class="padded ${format.toLowerCase()}" tabindex="0" role="group" aria-label=${title}>${content}</pre>
        ${cut && html`<footer>${button(`Show all ${bytes(value.size)}`, () => setAll(true))}</footer>`}`,
      [
        schemaBadge(schema),
        select(`${title} format`, format, formats, binary ? setBinaryFormat : setChosen),
        Copy({ label: 'Copy', text }),
        button('Download', () => download(value, `${title.toLowerCase()}.bin`)),
      ],
    );
  },
);

/** @param {string} title @param {Api['Bytes'] | undefined} value */
export const valuePanel = (title, value) =>
  value?.size ? Viewer({ title, value }) : panel(title, html`<p class="padded">${snippet(value)}</p>`);
