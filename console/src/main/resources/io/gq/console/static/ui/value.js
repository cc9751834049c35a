import { bytes } from '../lib/format.js';
import { indentJson } from '../lib/json.js';
import { component, html, useMemo, useState } from '../vendor/vendor.js';
import { button, Copy } from './buttons.js';
import { select } from './filters.js';
import { code, muted } from './inline.js';
import { panel } from './layout.js';

const PREVIEW_CHARS = 4096;
const COLORED_TOKENS_MAX = 20_000;

/** @param {Api['Bytes']} value */
const octets = ({ encoding, data }) =>
  encoding === 'utf8' ? new TextEncoder().encode(data) : Uint8Array.from(atob(data), (char) => char.charCodeAt(0));

/** @param {Uint8Array} data */
const hex = (data) => Array.from(data, (octet) => octet.toString(16).padStart(2, '0')).join(' ');

/** @param {Uint8Array} data */
const hexLines = (data) =>
  Array.from({ length: Math.ceil(data.length / 16) }, (_, line) => {
    const chunk = data.subarray(line * 16, line * 16 + 16);
    return `${(line * 16).toString(16).padStart(8, '0')}  ${hex(chunk).padEnd(49)}${String.fromCharCode(...chunk).replace(/[^ -~]/g, '.')}\n`;
  });

/** The start of stored bytes, for a table cell. @param {Api['Bytes'] | undefined} value */
export function snippet(value, max = 300) {
  if (!value?.size) return muted(value ? 'empty' : 'null');
  const binary = value.encoding === 'base64';
  const text = binary ? hex(octets(value)) : value.data;
  return [binary && muted('hex '), code(text.length > max ? `${text.slice(0, max)}…` : text)];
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
    const json = useMemo(() => indentJson(value.data), [value.data]);
    const formats = value.encoding === 'base64' ? ['Hex', 'Base64'] : ['JSON', 'Text', 'Hex'].slice(json ? 0 : 1);
    const format = chosen || formats[0] || '';
    const cut = !all && value.size > PREVIEW_CHARS;
    const content = useMemo(() => {
      const tokens = format === 'Hex' ? hexLines(octets(value)) : (format === 'JSON' && json) || [value.data];
      const shown = cut ? preview(tokens) : tokens;
      return format === 'JSON' && shown.length < COLORED_TOKENS_MAX ? shown.map(colored) : shown.join('');
    }, [value.data, format, cut]);
    return panel(
      title,
      html`<pre class="padded ${format.toLowerCase()}" tabindex="0" role="group" aria-label=${title}>${content}</pre>
        ${cut && html`<footer>${button(`Show all ${bytes(value.size)}`, () => setAll(true))}</footer>`}`,
      [
        select(`${title} format`, format, formats, setChosen),
        Copy({ label: 'Copy', text: value.data }),
        button('Download', () => download(value, `${title.toLowerCase()}.bin`)),
      ],
    );
  },
);

/** @param {string} title @param {Api['Bytes'] | undefined} value */
export const valuePanel = (title, value) =>
  value?.size ? Viewer({ title, value }) : panel(title, html`<p class="padded">${snippet(value)}</p>`);
