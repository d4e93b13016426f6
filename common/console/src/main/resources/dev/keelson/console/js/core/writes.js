// Changes to keys, through etcd's API. They use the stored bytes, never a decoded or masked text.
import { prefixEnd, toBase64 } from './bytes.js';
import { big } from './format.js';
import { CallError, call } from './gateway.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */

// No response, DEADLINE_EXCEEDED and UNAVAILABLE.
const UNCERTAIN = [0, 4, 14];

/** @param {object[]} compare @param {object} operation */
async function transact(compare, operation) {
  try {
    return await call('kv/txn', { compare, success: [operation] });
  } catch (error) {
    if (!(error instanceof CallError && UNCERTAIN.includes(error.code))) throw error;
    throw new Error(`The change may or may not have been applied. It is safe to try again. Cause: ${error.message}`);
  }
}

/** @param {Bytes} key @param {string} revision @param {object} operation @returns {Promise<string | null>} */
async function ifUnchanged(key, revision, operation) {
  const compare = [{ key: toBase64(key), target: 'MOD', result: 'EQUAL', mod_revision: revision }];
  const response = await transact(compare, operation);
  return response.succeeded ? response.header.revision : null;
}

/**
 * Writes a value if the key still has the given revision, and keeps the key's lease.
 * @param {Bytes} key @param {Bytes} value @param {string} revision
 * @returns the new revision, or null after a conflict
 */
export const putIfUnchanged = (key, value, revision) =>
  ifUnchanged(key, revision, { request_put: { key: toBase64(key), value: toBase64(value), ignore_lease: revision !== '0' } });

/** @param {Bytes} key @param {string} revision */
export const deleteIfUnchanged = (key, revision) => ifUnchanged(key, revision, { request_delete_range: { key: toBase64(key) } });

/** @param {Bytes} prefix */
const rangeOf = (prefix) => ({ key: toBase64(prefix), range_end: toBase64(prefixEnd(prefix)) });

/** @param {Bytes} prefix @returns {Promise<{keys: string, revision: string}>} */
export async function countKeys(prefix) {
  const response = await call('kv/range', { ...rangeOf(prefix), count_only: true });
  return { keys: response.count ?? '0', revision: response.header.revision };
}

/**
 * Deletes a prefix unless a key was created in it after the revision at which it was counted.
 * @param {Bytes} prefix @param {string} counted
 * @returns {Promise<{keys: string, revision: string} | null>}
 */
export async function deletePrefix(prefix, counted) {
  const compare = [{ ...rangeOf(prefix), target: 'CREATE', result: 'LESS', create_revision: String(big(counted) + 1n) }];
  const response = await transact(compare, { request_delete_range: rangeOf(prefix) });
  if (!response.succeeded) return null;
  return { keys: response.responses[0].response_delete_range.deleted ?? '0', revision: response.header.revision };
}
