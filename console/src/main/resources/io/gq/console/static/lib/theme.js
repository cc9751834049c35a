import { signal } from '../vendor/vendor.js';

const KEY = 'gq.theme';
const system = matchMedia('(prefers-color-scheme: dark)');
const systemTheme = () => (system.matches ? 'dark' : 'light');

function storage() {
  try {
    return localStorage;
  } catch {
    return undefined; // The browser blocks site data.
  }
}

const preferred = () => storage()?.getItem(KEY) ?? systemTheme();

export const theme = signal(preferred());
theme.subscribe((name) => document.documentElement.setAttribute('data-theme', name));
system.addEventListener('change', () => {
  theme.value = preferred();
});

/** Switching back to the system's theme follows the system again. */
export function toggleTheme() {
  theme.value = theme.value === 'dark' ? 'light' : 'dark';
  if (theme.value === systemTheme()) storage()?.removeItem(KEY);
  else storage()?.setItem(KEY, theme.value);
}
