import { loadClusterName } from './lib/about.js';
import { cluster, readOnly } from './lib/cluster.js';
import { connectEvents } from './lib/events.js';
import { useApi } from './lib/resource.js';
import { route } from './lib/router.js';
import { loginWanted, session, sessionError, watchSession } from './lib/session.js';
import { resumeSignIn, signInFailure } from './lib/sign-in.js';
import { openModeWarning } from './shell/account.js';
import { onKeyDown } from './shell/keyboard.js';
import { Login, standalone } from './shell/login.js';
import { Screen } from './shell/routes.js';
import { Sidebar } from './shell/sidebar.js';
import { Operations } from './ui/operations.js';
import { Overlays } from './ui/overlays.js';
import { failure } from './ui/states.js';
import { component, html, render, useLayoutEffect } from './vendor/vendor.js';

const focusMain = () => document.querySelector('main')?.focus({ preventScroll: true });

const ClusterWatch = component(() => {
  const { data, error } = useApi('/cluster', {}, 5000);
  useLayoutEffect(() => {
    cluster.value = { data, error };
  }, [data, error]);
  return null;
});

const Shell = component(
  /** @param {{ caller: Api['Session'] }} props */
  ({ caller }) => {
    useLayoutEffect(() => {
      readOnly.value = caller.access === 'read';
    }, [caller]);
    useLayoutEffect(() => connectEvents(caller.may_describe_cluster), [caller.may_describe_cluster]);

    const path = JSON.stringify(route.value.path);
    useLayoutEffect(() => {
      scrollTo(0, 0);
      focusMain();
    }, [path, route.value.query.after]);
    return html`${caller.may_describe_cluster && ClusterWatch()}${Sidebar({ session: caller })}
      <main class="stack" tabindex="-1">${openModeWarning(caller)}${Operations()}${Screen(undefined, path + caller.may_describe_cluster)}</main>${Overlays()}`;
  },
);

const App = component(() => {
  const caller = session.value;
  if (caller === undefined) return !!sessionError.value && standalone(failure(sessionError.value));
  // The browser's Back button can repeat a sign-in that has succeeded.
  const failed = signInFailure.value && !caller?.csrf_token;
  return caller && !loginWanted.value && !failed ? Shell({ caller }) : Login();
});

resumeSignIn();
render(App(), /** @type {HTMLElement} */ (document.getElementById('app')));
addEventListener('keydown', onKeyDown);
watchSession();
loadClusterName();
