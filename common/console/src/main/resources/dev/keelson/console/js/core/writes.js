// Changes to keys, through etcd's API. They use the stored bytes, never a decoded or masked text.
import { fromBase64, prefixEnd, toBase64 } from './bytes.js';
import { big } from './format.js';
import { CallError, call } from './gateway.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */

// No response, CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, INTERNAL and UNAVAILABLE.
const UNCERTAIN = [0, 1, 2, 4, 13, 14];

/** An overloaded member refuses a write before it proposes it. The write that fills the store may be applied. @param {CallError} error */
const mayBeApplied = ({ code, message }) =>
  message === 'mvcc: database space exceeded' || (UNCERTAIN.includes(code) && !message.startsWith('too many requests'));

/** @param {object[]} compare @param {object[]} success */
export async function transact(compare, success) {
  try {
    return await call('kv/txn', { compare, success });
  } catch (error) {
    if (!(error instanceof CallError && mayBeApplied(error))) throw error;
    throw new Error(`The change may or may not have been applied. It is safe to try again. Cause: ${error.message}`);
  }
}

/** @param {Bytes} key @param {string} revision @param {object} operation @returns {Promise<string | null>} */
async function ifUnchanged(key, revision, operation) {
  const compare = [{ key: toBase64(key), target: 'MOD', result: 'EQUAL', mod_revision: revision }];
  const response = await transact(compare, [operation]);
  return response.succeeded ? response.header.revision : null;
}

/**
 * A write as it is sent. Dialogs show this object, so that a preview cannot differ from the write.
 * @typedef {object} Put
 * @property {{key: Api.Base64, value: Api.Base64, lease?: Api.Int64, ignore_lease?: boolean}} request
 * @property {Api.Version} [replaces] the version that the key must still have; without it, the key must not exist
 */

/** @param {Api.Value} content */
export const liveVersion = ({ version }) => (version?.deleted ? undefined : version);

/**
 * @param {Bytes} key @param {Bytes} value
 * @param {Api.Version} [replaces]
 * @param {Api.Int64} [lease] the lease that the key should have. One that has ended is left out.
 * @returns {Promise<Put>}
 */
export async function preparePut(key, value, replaces, lease) {
  const request = { key: toBase64(key), value: toBase64(value) };
  if (!lease) return { request, replaces };
  // Naming a lease requires permission for all its keys, and keeping it does not.
  if (lease === replaces?.lease) return { request: { ...request, ignore_lease: true }, replaces };
  const { grantedTTL } = await call('lease/timetolive', { ID: lease });
  return { request: grantedTTL ? { ...request, lease } : request, replaces };
}

/** The lease that the key has after the write. @param {Put} put */
export const leaseAfter = ({ request, replaces }) => (request.ignore_lease ? replaces?.lease : request.lease);

/** @param {Put} put @returns the new revision, or null if the key has changed or its lease has ended */
export async function sendPut({ request, replaces }) {
  try {
    return await ifUnchanged(fromBase64(request.key), replaces?.revision ?? '0', { request_put: request });
  } catch (error) {
    if (error instanceof CallError && error.message === 'requested lease not found') return null;
    throw error;
  }
}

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
  const response = await transact(compare, [{ request_delete_range: rangeOf(prefix) }]);
  if (!response.succeeded) return null;
  return { keys: response.responses[0].response_delete_range.deleted ?? '0', revision: response.header.revision };
}
