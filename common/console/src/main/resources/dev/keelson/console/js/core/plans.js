// Plans an undo or an import by the rules of `keelson undo` and `keelson import`, and writes the plan.
import { MOST_KEYS, newestRevision, readKeys, readPrefix, tooLarge } from './bulk-reads.js';
import { fromBase64, toBase64 } from './bytes.js';
import { big, num } from './format.js';
import { CallError, call } from './gateway.js';
import { changes } from './inspect.js';
import { transact } from './writes.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {'create' | 'restore' | 'overwrite' | 'delete' | 'conflict' | 'lease_ended' | 'live_lease' | 'leased' | 'denied' | 'too_large'} Action */
/** @typedef {{key: Bytes, action: Action, wanted?: Api.KeyValue, current?: Api.KeyValue}} Step */
/** @typedef {{revision: string, steps: Step[], unchanged: number}} Plan */
/** @typedef {{batches: number, written: number, revisions: string[], skipped: Step[], unchecked?: boolean}} Outcome `unchecked` if compacted revisions could not be searched for deletes */

// With nested transactions, these fit the default --max-txn-ops and --max-request-bytes.
const BATCH_KEYS = 63 * 64;
const BATCH_BYTES = (3 << 19) - (16 << 10);
const FRAMING_BYTES = 56;

const compacted = () => new Error('The store has compacted the earlier values. The command can read them from the backups.');

/** @param {Step} step */
export const writes = ({ action }) => ['create', 'restore', 'overwrite', 'delete'].includes(action);

/** @param {Api.KeyValue | undefined} one @param {Api.KeyValue | undefined} other */
const sameContent = (one, other) => !one === !other && one?.lease === other?.lease && (one?.value ?? '') === (other?.value ?? '');

/** Calls back with each change that the request selects, and returns false if some are compacted. @param {object} request @param {(key: Bytes, deleted: boolean) => void} visit @param {AbortSignal} [signal] */
async function forEachChange(request, visit, signal) {
  /** @type {Api.Changes | undefined} */
  let page;
  do {
    page = await changes({ ...request, limit: 1000, keys_per_revision: MOST_KEYS, linearizable: true, cursor: page?.cursor }, signal);
    for (const { key, deleted } of (page.revisions ?? []).flatMap((row) => row.keys ?? [])) visit(fromBase64(key), Boolean(deleted));
  } while (page.cursor);
  return !page.compacted;
}

/** @param {(Api.Int64 | undefined)[]} leases @param {AbortSignal} [signal] */
async function endedLeases(leases, signal) {
  const ended = new Set();
  for (const lease of new Set(leases)) if (lease && !(await call('lease/timetolive', { ID: lease }, signal)).grantedTTL) ended.add(lease);
  return ended;
}

/** A deleted key does not show when it last changed, so the history must. @param {Bytes[]} keys @param {string} after @param {AbortSignal} [signal] */
async function deletedAfter(keys, after, signal) {
  const wanted = new Set(keys);
  const found = new Set();
  let prefix = keys[0] ?? '';
  for (const key of keys) while (!key.startsWith(prefix)) prefix = prefix.slice(0, -1);
  const request = { prefix: toBase64(prefix), min_revision: String(big(after) + 1n), kinds: ['DELETE'] };
  const complete =
    keys.length === 0 || (await forEachChange(request, (key, deleted) => deleted && wanted.has(key) && found.add(key), signal));
  return { found, complete };
}

/**
 * @param {{revision: string, prefix: Bytes, includeLeased: boolean, mayWrite: (key: Bytes) => boolean}} goal
 * @param {AbortSignal} [signal]
 * @returns {Promise<Plan>}
 */
export async function planUndo({ revision: undone, prefix, includeLeased, mayWrite }, signal) {
  /** @type {Map<Bytes, boolean>} whether the revision left the key deleted */
  const changed = new Map();
  const add = (/** @type {Bytes} */ key, /** @type {boolean} */ deleted) => {
    if (changed.set(key, deleted).size > MOST_KEYS) throw tooLarge();
  };
  if (!(await forEachChange({ prefix: toBase64(prefix), min_revision: undone, max_revision: undone }, add, signal))) throw compacted();
  const keys = [...changed.keys()].sort();
  if (!keys[0]) throw new Error('This revision changed no such key that you can read.');
  const before = await readKeys(keys, String(big(undone) - 1n), signal).catch((error) => {
    throw /has been compacted/.test(error.message) ? compacted() : error;
  });
  const revision = await newestRevision(keys[0], signal);
  const now = await readKeys(keys, revision, signal);
  const deletedAgain = await deletedAfter(
    keys.filter((key) => changed.get(key) && !now.has(key)),
    undone,
    signal,
  );
  if (!deletedAgain.complete) throw compacted();
  const inUse = new Set([...now.values()].map((kv) => kv.lease));
  const ended = await endedLeases(
    [...before.values()].map((kv) => kv.lease).filter((lease) => !inUse.has(lease)),
    signal,
  );

  /** @param {Bytes} key @param {Api.KeyValue | undefined} wanted @param {Api.KeyValue | undefined} current @returns {Action} */
  function actionOf(key, wanted, current) {
    if (deletedAgain.found.has(key) || current?.mod_revision !== (changed.get(key) ? undefined : undone)) return 'conflict';
    if (ended.has(wanted?.lease)) return 'lease_ended';
    const isLock = wanted?.lease && key.replace(/\/(read|write)$/, '').endsWith(`/${big(wanted.lease).toString(16)}`);
    if (!includeLeased && (current?.lease || isLock)) return 'live_lease';
    if (!mayWrite(key)) return 'denied';
    return wanted ? (current ? 'overwrite' : 'restore') : 'delete';
  }
  const steps = keys
    .map((key) => ({ key, wanted: before.get(key), current: now.get(key) }))
    .filter(({ wanted, current }) => !sameContent(wanted, current))
    .map((step) => ({ ...step, action: actionOf(step.key, step.wanted, step.current) }));
  return { revision, steps, unchanged: keys.length - steps.length };
}

/**
 * @param {{entries: import('./export-file.js').Entry[], prefix: Bytes, prune: boolean, mayWrite: (key: Bytes) => boolean}} goal with the names in the cluster
 * @param {AbortSignal} [signal]
 * @returns {Promise<Plan>}
 */
export async function planImport({ entries, prefix, prune, mayWrite }, signal) {
  if (entries.length > MOST_KEYS) throw tooLarge();
  const file = new Map(entries.map((entry) => [entry.key, entry]));
  if (file.has('')) throw new Error('A key of the file would be empty without its prefix.');
  const revision = await newestRevision(entries[0]?.key ?? prefix, signal);
  const now = await (prune ? readPrefix(prefix, revision, signal) : readKeys([...file.keys()], revision, signal));
  const keys = [...new Set([...file.keys(), ...now.keys()])];
  /** @type {Step[]} */
  const steps = keys.flatMap((key) => {
    const [entry, current] = [file.get(key), now.get(key)];
    const wanted = entry && { key: toBase64(key), value: toBase64(entry.value), lease: current?.lease };
    if (sameContent(wanted, current)) return [];
    const action =
      entry?.leased || current?.lease ? 'leased' : !mayWrite(key) ? 'denied' : wanted ? (current ? 'overwrite' : 'create') : 'delete';
    return [{ key, action, wanted, current }];
  });
  return { revision, steps, unchanged: keys.length - steps.length };
}

/** Keys are written in the order of their creation, and deletes follow in the opposite order. @param {Plan} plan */
export function batchesOf({ steps }) {
  const order = (/** @type {Step} */ { wanted, current }) =>
    wanted ? num(wanted.create_revision) : Number.MAX_SAFE_INTEGER - num(current?.create_revision);
  /** @type {Step[][]} */
  const batches = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const step of steps.filter(writes).sort((a, b) => order(a) - order(b))) {
    const added = 2 * step.key.length + 0.75 * (step.wanted?.value?.length ?? 0) + FRAMING_BYTES;
    if (bytes + added > BATCH_BYTES || batches.at(-1)?.length === BATCH_KEYS) {
      batches.push([]);
      bytes = 0;
    }
    batches.at(-1)?.push(step);
    bytes += added;
  }
  return batches;
}

/** Each key has a nested transaction as its guard. @param {Step[]} steps */
async function writeBatch(steps) {
  const guarded = steps.map(({ key: bytes, wanted, current }) => {
    const key = toBase64(bytes);
    const compare = [{ key, target: 'MOD', result: 'EQUAL', mod_revision: current?.mod_revision ?? '0' }];
    const write = wanted ? { request_put: { key, value: wanted.value, lease: wanted.lease } } : { request_delete_range: { key } };
    return { request_txn: { compare, success: [write] } };
  });
  const width = Math.ceil(Math.sqrt(steps.length));
  const groups = Array.from({ length: Math.ceil(steps.length / width) }, (_, index) => ({
    request_txn: { success: guarded.slice(index * width, (index + 1) * width) },
  }));
  const { header, responses } = await transact([], groups);
  const results = responses.flatMap((/** @type {any} */ group) => group.response_txn.responses);
  return { revision: header.revision, refused: steps.filter((_, index) => !results[index].response_txn.succeeded) };
}

/** A key that exceeds a batch is alone in its transaction. @param {Step[]} steps @param {Outcome} outcome */
async function writeOrSkip(steps, outcome) {
  /** @param {Step[]} skipped @param {Action} action */
  const skip = (skipped, action) => outcome.skipped.push(...skipped.map((step) => ({ ...step, action })));
  try {
    const { revision, refused } = await writeBatch(steps);
    // An earlier attempt without a response, or another client, may have made the same change.
    const now = await readKeys(
      refused.map(({ key }) => key),
      '0',
    );
    const conflicts = refused.filter(({ key, wanted }) => !sameContent(wanted, now.get(key)));
    outcome.written += steps.length - conflicts.length;
    if (refused.length < steps.length) outcome.revisions.push(revision);
    skip(conflicts, 'conflict');
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    if (steps.length === 1 && /too large|larger than/.test(error.message)) {
      skip(steps, 'too_large');
      return;
    }
    if (error.message !== 'requested lease not found') throw error;
    const ended = await endedLeases(steps.map(({ wanted }) => wanted?.lease));
    const valid = steps.filter(({ wanted }) => !ended.has(wanted?.lease));
    if (valid.length === steps.length) throw error;
    if (valid.length > 0) await writeOrSkip(valid, outcome);
    skip(
      steps.filter(({ wanted }) => ended.has(wanted?.lease)),
      'lease_ended',
    );
  }
}

/**
 * Reports the outcome so far before each transaction and at the end, because any of them may fail.
 * @param {Plan} plan @param {Outcome | undefined} earlier of an attempt that has failed @param {(outcome: Outcome) => void} report
 */
export async function writePlan(plan, earlier, report) {
  /** @type {Outcome} */
  const outcome = {
    batches: 0,
    written: 0,
    revisions: [],
    skipped: plan.steps.filter((step) => !writes(step)),
    ...structuredClone(earlier),
  };
  report(structuredClone(outcome));
  for (const batch of batchesOf(plan).slice(outcome.batches)) {
    // A guard holds for a key that was created and deleted again since the plan.
    const { found, complete } = await deletedAfter(
      batch.filter(({ action }) => action === 'restore').map(({ key }) => key),
      plan.revision,
    );
    // After a compaction, the plan may have the only copy of the earlier values, so it continues.
    outcome.unchecked ||= !complete;
    for (const step of batch) if (found.has(step.key)) outcome.skipped.push({ ...step, action: 'conflict' });
    const steps = batch.filter(({ key }) => !found.has(key));
    if (steps.length > 0) await writeOrSkip(steps, outcome);
    outcome.batches++;
    report(structuredClone(outcome));
  }
}
