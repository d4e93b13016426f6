// Reads many keys at one revision, up to what a page can hold.
import { fromBase64, prefixEnd, toBase64 } from './bytes.js';
import { count, size } from './format.js';
import { call } from './gateway.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {Map<Bytes, Api.KeyValue>} Keys */

export const MOST_KEYS = 20_000;
export const MOST_BYTES = 32 << 20;

// Members allow 128 operations in a transaction by default.
const KEYS_PER_CALL = 100;

export const tooLarge = () =>
  new Error(`The console handles at most ${count(MOST_KEYS)} keys and ${size(MOST_BYTES)}. Use the command instead.`);

function collector() {
  /** @type {Keys} */
  const keys = new Map();
  let bytes = 0;
  /** @param {Api.KeyValue[] | undefined} found */
  const add = (found = []) => {
    for (const kv of found) {
      keys.set(fromBase64(kv.key), kv);
      bytes += 0.75 * (kv.key.length + (kv.value?.length ?? 0));
    }
    if (keys.size > MOST_KEYS || bytes > MOST_BYTES) throw tooLarge();
  };
  return { keys, add };
}

/** Needs permission only for this key. @param {Bytes} key @param {AbortSignal} [signal] @returns {Promise<string>} */
export const newestRevision = async (key, signal) =>
  (await call('kv/range', { key: toBase64(key || '\0'), count_only: true }, signal)).header.revision;

/** Those of the keys that exist. @param {Bytes[]} wanted @param {string} revision @param {AbortSignal} [signal] */
export async function readKeys(wanted, revision, signal) {
  const { keys, add } = collector();
  for (let start = 0; start < wanted.length; start += KEYS_PER_CALL) {
    const success = wanted.slice(start, start + KEYS_PER_CALL).map((key) => ({ request_range: { key: toBase64(key), revision } }));
    for (const { response_range } of (await call('kv/txn', { success }, signal)).responses) add(response_range.kvs);
  }
  return keys;
}

/** In key order. @param {Bytes} prefix @param {string} revision @param {AbortSignal} [signal] */
export async function readPrefix(prefix, revision, signal) {
  const { keys, add } = collector();
  for (let key = prefix || '\0', more = true; more;) {
    const page = await call(
      'kv/range',
      { key: toBase64(key), range_end: toBase64(prefixEnd(prefix)), revision, limit: KEYS_PER_CALL },
      signal,
    );
    if (Number(page.count) > MOST_KEYS) throw tooLarge();
    add(page.kvs);
    more = page.more;
    key = `${fromBase64(page.kvs?.at(-1).key)}\0`;
  }
  return keys;
}
