// Loads the newest revisions that match a filter, and then only those that were added since.

import { big } from '../core/format.js';
import { changes } from '../core/inspect.js';

/**
 * @typedef {object} Feed
 * @property {Api.RevisionChanges[]} rows newest first
 * @property {bigint} newest the last revision that was examined
 * @property {bigint} next the newest revision that is not examined yet, or 0 at the end
 * @property {boolean} compacted
 */

// A quiet prefix in a busy store needs many calls. The next load continues where this one stopped.
const CALLS_PER_LOAD = 10;

const DEFAULT_KEYS = 10;

/** A response may end within a revision. @param {Api.RevisionChanges} row @param {Api.RevisionChanges} rest @param {number} maxKeys */
function continueRow(row, rest, maxKeys) {
  row.keys = [...(row.keys ?? []), ...(rest.keys ?? [])].slice(0, maxKeys);
  row.puts = String(big(row.puts) + big(rest.puts));
  row.deletes = String(big(row.deletes) + big(rest.deletes));
}

/** @param {Record<string, any>} request @param {number} wanted @param {AbortSignal} signal @returns {Promise<Feed>} */
export async function readChanges(request, wanted, signal) {
  /** @type {Api.RevisionChanges[]} */
  const rows = [];
  let newest;
  let cursor;
  for (let calls = 1; ; calls++) {
    const page = await changes({ ...request, limit: wanted, cursor }, signal);
    if (!page.filtered && (request.client || request.key_text || request.kinds?.length))
      throw new Error('The member runs an older release, which cannot filter changes by client, kind or text.');
    newest ??= big(page.header.revision);
    for (const row of page.revisions ?? []) {
      const last = rows.at(-1);
      if (last?.revision !== row.revision) rows.push(row);
      else continueRow(last, row, request.keys_per_revision ?? DEFAULT_KEYS);
    }
    cursor = page.cursor;
    const withinRevision = page.next_revision === rows.at(-1)?.revision;
    if (!cursor || (!withinRevision && (rows.length >= wanted || calls >= CALLS_PER_LOAD))) {
      return { rows, newest, next: cursor ? big(page.next_revision) : 0n, compacted: Boolean(page.compacted) };
    }
  }
}

/**
 * @param {{filter: object, wanted: number, live: boolean}} options `filter` has fields of the request
 * @param {Feed | undefined} previous
 * @param {AbortSignal} signal
 * @returns {Promise<Feed>}
 */
export async function advanceFeed({ filter, wanted, live }, previous, signal) {
  const request = { keys_per_revision: 3, ...filter };
  let feed = previous ?? (await readChanges(request, wanted, signal));
  if (previous && live) {
    const added = await readChanges({ ...request, min_revision: String(previous.newest + 1n) }, wanted, signal);
    // The old rows are dropped if they would not follow the new ones without a gap.
    if (added.next || added.compacted) feed = added;
    else if (added.newest > previous.newest) feed = { ...previous, rows: [...added.rows, ...previous.rows], newest: added.newest };
  }
  if (feed.next && feed.rows.length < wanted) {
    const older = await readChanges({ ...request, max_revision: String(feed.next) }, wanted - feed.rows.length, signal);
    feed = { ...older, rows: [...feed.rows, ...older.rows], newest: feed.newest };
  }
  const cut = feed.rows[wanted];
  return cut ? { ...feed, rows: feed.rows.slice(0, wanted), next: big(cut.revision), compacted: false } : feed;
}
