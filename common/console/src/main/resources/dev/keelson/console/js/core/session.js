// The signed-in user and the serving member. Rights only decide which controls appear; the member enforces them.
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import { fromBase64, prefixEnd } from './bytes.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */

export const Session = createContext(/** @type {Api.Rights} */ ({ header: {} }));

export const useSession = () => useContext(Session);

/** @param {Api.Rights} session @returns {[Bytes, Bytes][]} sorted by start; an end of `\0` means no end */
const writableRanges = (session) =>
  (session.own_roles ?? [])
    .flatMap((role) => role.permissions ?? [])
    .filter(({ permType }) => permType === 'WRITE' || permType === 'READWRITE')
    .map(({ key, range_end }) => /** @type {[Bytes, Bytes]} */ ([fromBase64(key), fromBase64(range_end) || `${fromBase64(key)}\0`]))
    .sort(([a], [b]) => (a < b ? -1 : 1));

/** @param {Api.Rights} session @param {Bytes} start @param {Bytes} end */
function mayWriteRange(session, start, end) {
  let reached = start;
  for (const [from, to] of writableRanges(session)) {
    if (from > reached) break;
    if (to === '\0' || (end !== '\0' && to >= end)) return true;
    if (to > reached) reached = to;
  }
  return Boolean(session.root);
}

/** @param {Api.Rights} session @param {Bytes} key */
export const mayWrite = (session, key) => mayWriteRange(session, key, `${key}\0`);

/** @param {Api.Rights} session @param {Bytes} prefix */
export const mayWritePrefix = (session, prefix) => mayWriteRange(session, prefix, prefixEnd(prefix));

/** @param {Api.Rights} session */
export const mayWriteAnything = (session) => Boolean(session.root) || writableRanges(session).length > 0;
