import { errorLine } from '../lib/failure.js';
import { html } from '../vendor/vendor.js';
import { code } from './inline.js';
import { paragraph } from './states.js';

/** Shows why an attempt failed: the error, above the whole stack trace if there is one. @param {string} cause */
export function causeView(cause, open = true) {
  const line = errorLine(cause);
  if (line === cause.trim()) return paragraph(code(cause));
  return html`<details class="trace" open=${open}>
    <summary>${code(line)}</summary>
    <pre tabindex="0" role="group" aria-label="Stack trace">${cause}</pre>
  </details>`;
}
