// The view and its selection live in the address, as in `#keys?key=/app/config&version=12`.
import { hexByte } from './bytes.js';
import { createStore } from './store.js';

/** @typedef {Partial<Record<string, import('./bytes.js').Bytes>>} Params */

// URLSearchParams decodes UTF-8, which would change keys that are not valid UTF-8.
/** @param {string} bytes */
const encode = (bytes) => bytes.replace(/[^\w/.:~-]/g, (byte) => `%${hexByte(byte)}`);

/** @param {string} text */
const decode = (text) => text.replace(/%([0-9a-f]{2})/gi, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16)));

function read() {
  const [, view, query = ''] = /^#?([^?]*)\??(.*)$/.exec(location.hash) ?? [];
  /** @type {Params} */
  const params = Object.create(null);
  for (const [, name = '', value = ''] of query.matchAll(/([^&=]+)=([^&]*)/g)) params[name] = decode(value);
  return { view: view || 'overview', params };
}

export const address = createStore(read());
addEventListener('hashchange', () => address.set(read()));

/** Empty parameters are left out. @param {string} view @param {Params} [params] */
export function link(view, params = {}) {
  const query = Object.entries(params).flatMap(([name, value]) => (value ? [`${name}=${encode(value)}`] : []));
  return query.length ? `#${view}?${query.join('&')}` : `#${view}`;
}

/** The current address with some parameters changed. @param {Params} changes */
export const linkWith = (changes) => link(address.get().view, { ...address.get().params, ...changes });

/** @param {string} target @param {{replace?: boolean}} [options] whether to replace the entry in the browser's history */
export function go(target, { replace } = {}) {
  if (replace) location.replace(target);
  else location.hash = target;
  address.set(read());
}

/** @param {Params} changes @param {{replace?: boolean}} [options] */
export const change = (changes, options) => go(linkWith(changes), options);

/** A parameter that must be a revision. @param {string | undefined} text */
export const revisionIn = (text) => (/^[1-9]\d{0,17}$/.test(text ?? '') ? text : undefined);
