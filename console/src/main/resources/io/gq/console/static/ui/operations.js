import { api } from '../lib/api.js';
import { count, words } from '../lib/format.js';
import { pollSoon, refresh, useApi } from '../lib/resource.js';
import { component, html, signal, useEffect } from '../vendor/vendor.js';
import { actionButton } from './action.js';
import { iconButton } from './buttons.js';
import { meter } from './inline.js';
import { toast } from './overlays.js';
import { notice, paragraph } from './states.js';

const TONES = /** @type {const} */ ({ running: 'info', completed: 'good', failed: 'bad', cancelled: 'warn' });

/** The operations that this tab started or saw running. One that did not complete stays until it is dismissed. */
const watched = signal(/** @type {Record<string, Api['Operation']>} */ ({}));

/** @param {Api['Operation']} operation */
const title = ({ action, target, state }) => `${words(action.replace('-', ' '))} ${target}: ${state}`;

/** @param {string} id */
function dismiss(id) {
  watched.value = Object.fromEntries(Object.entries(watched.value).filter(([other]) => other !== id));
}

/** @param {Api['Operation']} operation */
export function watch(operation) {
  watched.value = { ...watched.value, [operation.id]: operation };
  if (operation.state !== 'completed' || operation.error) return;
  dismiss(operation.id);
  toast(`${title(operation)}, ${count(operation.done)} of ${count(operation.total)}.`);
}

/** @param {Api['Operation']} operation */
function progress(operation) {
  const { id, state, done, total, error } = operation;
  const stop = () =>
    api('delete', '/operations/{operation}', { operation: id }).then(refresh, (cause) => toast(cause.message, 'bad'));

  return notice(
    TONES[state],
    title(operation),
    [meter(done / total, `${count(done)} of ${count(total)}`, TONES[state]), paragraph(error?.detail)],
    state === 'running' ? actionButton('Stop', stop) : iconButton('Dismiss', 'close', () => dismiss(id)),
  );
}

export const Operations = component(() => {
  const shown = Object.values(watched.value);
  const running = shown.filter(({ state }) => state === 'running');
  const items = useApi('/operations', {}, running.length ? 500 : 15_000).data?.items;
  useEffect(() => {
    if (!items) return;
    // An operation ends with the broker that runs it.
    for (const operation of running)
      if (!items.some(({ id }) => id === operation.id)) watch({ ...operation, state: 'failed' });
    for (const operation of items) if (operation.state === 'running' || operation.id in watched.value) watch(operation);
  }, [items]);
  useEffect(pollSoon, [running.length]);
  return shown.length > 0 && html`<div class="stack" role="status">${shown.map(progress)}</div>`;
});
