import { component, html, signal, useLayoutEffect, useRef } from '../vendor/vendor.js';
import { iconButton } from './buttons.js';
import { notice } from './states.js';

const dialog = signal(/** @type {{ title: string, content: View } | null} */ (null));
const message = signal(/** @type {View} */ (null));
let timer = 0;

/** @param {string} title @param {View} content */
export function openDialog(title, content) {
  dialog.value = { title, content };
}

export function closeDialog() {
  dialog.value = null;
}
addEventListener('hashchange', closeDialog);

function dismiss() {
  message.value = null;
}

/** Reports an outcome. A failure stays until it is dismissed. @param {View} text @param {'good' | 'info' | 'bad'} tone */
export function toast(text, tone = 'good') {
  message.value = notice(tone, text, null, iconButton('Dismiss', 'close', dismiss));
  clearTimeout(timer);
  if (tone === 'good') timer = window.setTimeout(dismiss, 8000);
}

export const Overlays = component(() => {
  const element = useRef(/** @type {HTMLDialogElement | null} */ (null));
  const open = dialog.value;
  useLayoutEffect(() => {
    if (!open) return element.current?.close();
    element.current?.showModal();
    /** @type {HTMLElement | null | undefined} */ (element.current?.querySelector('input, select, textarea'))?.focus();
  }, [open]);
  const content =
    open &&
    html`<div class="stack">
      <div class="row"><h2 id="dialog-title">${open.title}</h2>${iconButton('Close', 'close', closeDialog)}</div>
      ${open.content}
    </div>`;
  return html`<dialog ref=${element} aria-labelledby="dialog-title" onCancel=${closeDialog}>${content}</dialog>
    <div class="toasts" role="status">${message.value}</div>`;
});
