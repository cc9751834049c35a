import { signal, useEffect } from '../vendor/vendor.js';
import { api } from './api.js';

const RETRY_MS = 10_000;

/** The setting `cluster_name`, which may be empty. */
export const clusterName = signal('');

/** The host at which people can sign in, or empty. */
export const identityProvider = signal('');

export function loadClusterName() {
  api('get', '/about', {}).then(
    (about) => {
      clusterName.value = about.cluster_name;
      identityProvider.value = about.identity_provider ?? '';
    },
    () => setTimeout(loadClusterName, RETRY_MS),
  );
}

/** The cluster comes first, because a narrow tab shows only the start of its title. @param {string} title */
export function usePageTitle(title) {
  const text = [clusterName.value, title, 'gq console'].filter(Boolean).join(' · ');
  useEffect(() => {
    document.title = text;
  }, [text]);
}
