// The signed-in user and the serving member. Rights only decide which controls appear; the member enforces them.
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import { fromBase64, prefixEnd } from './bytes.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */

export const Session = createContext(/** @type {Api.Rights} */ ({ header: {} }));

export const useSession = () => useContext(Session);

/** @param {Api.Rights} session @param {'READ' | 'WRITE'} right @returns {[Bytes, Bytes][]} sorted by start; an end of `\0` means no end */
const rangesOf = (session, right) =>
  (session.own_roles ?? [])
    .flatMap((role) => role.permissions ?? [])
    .filter(({ permType = 'READ' }) => permType === right || permType === 'READWRITE')
    .map(({ key, range_end }) => /** @type {[Bytes, Bytes]} */ ([fromBase64(key), fromBase64(range_end) || `${fromBase64(key)}\0`]))
    .sort(([a], [b]) => (a < b ? -1 : 1));

/** @param {Api.Rights} session @param {'READ' | 'WRITE'} right @param {Bytes} start @param {Bytes} end */
function covers(session, right, start, end) {
  let reached = start || '\0'; // no key is empty
  for (const [from, to] of rangesOf(session, right)) {
    if (from > reached) break;
    if (to === '\0' || (end !== '\0' && to >= end)) return true;
    if (to > reached) reached = to;
  }
  return Boolean(session.root);
}

/** @param {Api.Rights} session @param {Bytes} key */
export const mayWrite = (session, key) => !session.read_only && covers(session, 'WRITE', key, `${key}\0`);

/** @param {Api.Rights} session @param {Bytes} prefix */
export const mayWritePrefix = (session, prefix) => !session.read_only && covers(session, 'WRITE', prefix, prefixEnd(prefix));

/** @param {Api.Rights} session */
export const mayWriteAnything = (session) => !session.read_only && (Boolean(session.root) || rangesOf(session, 'WRITE').length > 0);

/** Undo reads and writes all keys with its prefix. @param {Api.Rights} session @param {Bytes} prefix */
export const mayUndoPrefix = (session, prefix) => mayWritePrefix(session, prefix) && covers(session, 'READ', prefix, prefixEnd(prefix));

/** The shortest prefix of a key in which the user may undo changes. @param {Api.Rights} session @param {Bytes} key */
export const undoPrefixOf = (session, key) =>
  [...rangesOf(session, 'READ'), ...rangesOf(session, 'WRITE')]
    .map(([start]) => start)
    .filter((start) => key.startsWith(start))
    .concat(key.slice(0, key.lastIndexOf('/') + 1), key)
    .sort((a, b) => a.length - b.length)
    .find((prefix) => mayUndoPrefix(session, prefix));
