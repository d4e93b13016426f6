// The theme and the bookmarks, which the browser keeps between visits.
import { createStore } from './store.js';

/** @param {string} name */
function saved(name) {
  const store = createStore(localStorage.getItem(name) ?? '');
  store.subscribe(() => localStorage.setItem(name, store.get()));
  return store;
}

/** `light`, `dark`, or empty to follow the system. */
export const theme = saved('theme');

/** Keys and prefixes in base64, separated by spaces. */
export const bookmarks = saved('bookmarks');

const applyTheme = () => document.documentElement.setAttribute('data-theme', theme.get());
applyTheme();
theme.subscribe(applyTheme);

/** @param {string} list */
export const bookmarksIn = (list) => list.split(' ').filter(Boolean).map(atob);

/** @param {import('./bytes.js').Bytes} key */
export function toggleBookmark(key) {
  const keys = bookmarksIn(bookmarks.get());
  bookmarks.set((keys.includes(key) ? keys.filter((other) => other !== key) : [...keys, key]).map(btoa).join(' '));
}
