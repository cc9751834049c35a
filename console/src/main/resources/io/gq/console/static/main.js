import { cluster, readOnly } from './lib/cluster.js';
import { connectEvents } from './lib/events.js';
import { useApi } from './lib/resource.js';
import { route } from './lib/router.js';
import { onKeyDown } from './shell/keyboard.js';
import { Screen } from './shell/routes.js';
import { Sidebar } from './shell/sidebar.js';
import { Operations } from './ui/operations.js';
import { Overlays } from './ui/overlays.js';
import { component, html, render, useLayoutEffect } from './vendor/vendor.js';

const focusMain = () => document.querySelector('main')?.focus({ preventScroll: true });

const App = component(() => {
  const session = useApi('/session', {}, 30_000).data;
  const { data, error } = useApi('/cluster', {}, 5000);
  useLayoutEffect(() => {
    cluster.value = { data, error };
    readOnly.value = session?.access === 'read';
  }, [data, error, session]);

  const path = JSON.stringify(route.value.path);
  useLayoutEffect(() => {
    scrollTo(0, 0);
    focusMain();
  }, [path, route.value.query.after]);
  return html`${Sidebar({ session })}<main class="stack" tabindex="-1">${Operations()}${Screen(undefined, path)}</main>${Overlays()}`;
});

render(App(), /** @type {HTMLElement} */ (document.getElementById('app')));
addEventListener('keydown', onKeyDown);
connectEvents();
