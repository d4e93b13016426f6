// The calls of the Inspect service.
import { fromBase64, toBase64 } from './bytes.js';
import { call } from './gateway.js';
import { createStore } from './store.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @template T @typedef {(request: object, signal?: AbortSignal) => Promise<T>} Method */

/** @param {string} name @returns {Method<any>} */
const method = (name) => (request, signal) => call(`keelson/inspect/${name}`, request, signal);

export const children = /** @type {Method<Api.Children>} */ (method('children'));
export const versions = /** @type {Method<Api.Versions>} */ (method('versions'));
export const search = /** @type {Method<Api.Search>} */ (method('search'));
export const changes = /** @type {Method<Api.Changes>} */ (method('changes'));
export const revision = /** @type {Method<Api.Revision>} */ (method('revision'));
export const clients = /** @type {Method<Api.Clients>} */ (method('clients'));
export const watchers = /** @type {Method<Api.Watchers>} */ (method('watchers'));
export const leases = /** @type {Method<Api.Leases>} */ (method('leases'));
export const rights = /** @type {Method<Api.Rights>} */ (method('rights'));

/** The doctor's findings in the last response, for the sidebar. */
export const findings = createStore(/** @type {Api.Finding[]} */ ([]));

/** @type {Method<Api.Cluster>} */
export async function cluster(request, signal) {
  const response = await method('cluster')(request, signal);
  findings.set(response.findings ?? []);
  return response;
}

/** Uses the last background scan where possible. @param {Bytes} prefix @param {object} options @param {AbortSignal} signal @returns {Promise<Api.Usage>} */
export async function usage(prefix, options, signal) {
  let response;
  do response = await method('usage')({ prefix: toBase64(prefix), cached: true, cursor: response?.cursor, ...options }, signal);
  while (response.cursor);
  return response;
}

/** @typedef {Api.Value & {bytes: Bytes}} Content `next_offset` is set if `bytes` is only the beginning */

/**
 * Reads a value in pieces.
 * @param {Bytes} key
 * @param {{revision?: string, rendering: string, reveal?: boolean, limit?: number, linearizable?: boolean}} options
 * @param {AbortSignal} [signal]
 * @returns {Promise<Content>}
 */
export async function value(key, { reveal, limit = Number.POSITIVE_INFINITY, ...options }, signal) {
  /** @type {Method<Api.Value>} */
  const read = method(reveal ? 'reveal' : 'value');
  const request = { key: toBase64(key), ...options };
  let piece = await read(request, signal);
  let bytes = fromBase64(piece.content);
  while (piece.next_offset && bytes.length < limit) {
    piece = await read({ ...request, revision: piece.version?.revision, offset: piece.next_offset }, signal);
    bytes += fromBase64(piece.content);
  }
  return { ...piece, bytes };
}
