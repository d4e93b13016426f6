// Loads the decoded values that the Keys view shows and compares.
import { toBase64, toText } from '../core/bytes.js';
import { value, versions } from '../core/inspect.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {import('../core/inspect.js').Content & {text: string}} Text */
/** @typedef {(version: Api.Version, rendering: string, reveal: boolean, signal: AbortSignal) => Promise<Text | undefined>} Reader */
/** @typedef {{current: string, selected?: string, previous: boolean, rendering: string, reveal: boolean}} Wanted */
/** @typedef {{content?: Text, before?: Text, after?: Text, base?: Api.Version, compared: boolean}} Shown */

export const SHOWN_BYTES = 1 << 20;
const CACHED_VALUES = 24;

/** The type of a Kubernetes object, such as "apps/v1 Deployment". @param {Api.Value | undefined} content */
export const objectKind = (content) => /^(.+) \(\w+\)$/s.exec(content?.kind ?? '')?.[1];

/** Reads the versions of a key. A version never changes, so recent ones are cached. @param {Bytes} key @returns {Reader} */
export function valueReader(key) {
  /** @type {Map<string, Text>} */
  const cache = new Map();
  return async ({ revision, deleted }, rendering, reveal, signal) => {
    if (deleted) return undefined;
    const id = `${revision} ${rendering}`;
    const cached = !reveal && cache.get(id);
    if (cached) return cached;
    const content = await value(key, { revision, rendering, reveal, limit: SHOWN_BYTES }, signal);
    const text = { ...content, text: toText(content.bytes) };
    if (!reveal) cache.set(id, text);
    for (const old of [...cache.keys()].slice(0, -CACHED_VALUES)) cache.delete(old);
    return text;
  };
}

/**
 * Without a selected version, this is the current value, or the last one of a deleted key. A selected
 * version is compared with the current one or with its predecessor.
 * @param {Bytes} key @param {Wanted} wanted @param {Reader} read @param {AbortSignal} signal @returns {Promise<Shown>}
 */
export async function loadShown(key, { current, selected, previous, rendering, reveal }, read, signal) {
  const lastTwo = async (/** @type {string} */ revision) =>
    (await versions({ key: toBase64(key), max_revision: revision, limit: 2 }, signal)).versions ?? [];
  const text = (/** @type {Api.Version | undefined} */ version) => version && read(version, rendering, reveal, signal);
  const [newest, beforeNewest] = await lastTwo(current);
  if (!selected) {
    const content = await text(newest?.deleted ? beforeNewest : newest);
    return { content, after: content, compared: false };
  }
  const [chosen, beforeChosen] = await lastTwo(selected);
  if (!chosen) throw new Error('This version is compacted, or the key did not exist at that revision.');
  const [base, target] = previous || chosen.revision === current ? [beforeChosen, chosen] : [chosen, newest];
  const [before, after] = [await text(base), await text(target)];
  return { content: after ?? before, before, after, base, compared: Boolean(base) };
}
