// Undoes a revision in the page, and offers the commands for what the page cannot do.
import { useState } from 'preact/hooks';
import { fromBase64, isUtf8 } from '../core/bytes.js';
import { big, count } from '../core/format.js';
import { useLoad } from '../core/loading.js';
import { planUndo } from '../core/plans.js';
import { mayUndoPrefix, mayWrite, mayWriteAnything, undoPrefixOf, useSession } from '../core/session.js';
import { Command } from '../parts/command.js';
import { facts, Switch } from '../parts/controls.js';
import { Dialog } from '../parts/dialog.js';
import { html } from '../parts/html.js';
import { writerName } from '../parts/names.js';
import { PlanDialog } from '../parts/plan-dialog.js';
import { whenLoaded } from '../parts/states.js';
import { keyText } from '../parts/text.js';
import { readChanges } from './change-feed.js';
import { changedKeys, timeOf } from './change-rows.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */

const LISTED_KEYS = 10;
const EXAMINED_KEYS = 1000;

/** Whether `undo --to` reads the bytes as they are. An asterisk would match other keys too. @param {Bytes} pattern */
const isLiteral = (pattern) => isUtf8(pattern) && !pattern.includes('*');

/** @param {import('../parts/html.js').Children} label @param {Bytes} operand @param {Bytes[]} [flags] */
const undoCommand = (label, operand, flags) =>
  html`<div class="labelled"><span>${label}</span><${Command} name="undo" operands=${[operand]} flags=${flags} /></div>`;

/** Undoing a whole revision reads all keys, so other users get a command for each part that they may change. @param {Api.Rights} session @param {Api.RevisionChanges} row */
function revisionCommands(session, { revision, keys = [] }) {
  if (mayUndoPrefix(session, '')) return undoCommand('Undo this revision', revision);
  const writable = keys.map(({ key }) => fromBase64(key)).filter((key) => mayWrite(session, key));
  const prefixes = new Set(writable.flatMap((key) => undoPrefixOf(session, key) ?? []));
  const single = writable.filter((key) => undoPrefixOf(session, key) === undefined && isLiteral(key) && !key.endsWith('/'));
  const onlyThis = [`--to=${big(revision) - 1n}`, `--keep-after=${revision}`, '--prune'];
  return [
    ...[...prefixes].map((prefix) => undoCommand(html`Undo this revision below ${keyText(prefix)}`, revision, [`--prefix=${prefix}`])),
    ...single.map((key) => undoCommand(html`Undo this revision for ${keyText(key)}`, key, onlyThis)),
  ].slice(0, LISTED_KEYS);
}

/** @param {Api.RevisionChanges} row */
const rowFacts = (row) =>
  facts([
    ['Time', timeOf(row)],
    ['Client', writerName(row.origin)],
    ['Puts', count(row.puts)],
    ['Deletes', count(row.deletes)],
  ]);

/** @param {{revision: string, prefix: Bytes, onClose: () => void}} props `prefix` is what the user was looking at */
export function UndoDialog({ revision, prefix, onClose }) {
  const session = useSession();
  const [narrow, setNarrow] = useState(false);
  const [includeLeased, setIncludeLeased] = useState(false);
  const request = { min_revision: revision, max_revision: revision, keys_per_revision: session.root ? LISTED_KEYS : EXAMINED_KEYS };
  const loaded = useLoad((signal) => readChanges(request, 1, signal), [revision], 0);
  const row = loaded.data?.rows[0];
  if (!mayWriteAnything(session) || session.no_leader) {
    const details = () =>
      row
        ? html`${rowFacts(row)}${changedKeys({ ...row, keys: row.keys?.slice(0, LISTED_KEYS) })}`
        : html`<p class="dim">This revision is compacted, or changed no key that you can read.</p>`;
    return html`<${Dialog} title="Revision ${revision}" onClose=${onClose}>${whenLoaded(loaded, details, 2)}<//>`;
  }
  const goal = { revision, prefix: narrow ? prefix : '', includeLeased, mayWrite: (/** @type {Bytes} */ key) => mayWrite(session, key) };
  const later =
    prefix.endsWith('/') &&
    isLiteral(prefix) &&
    mayUndoPrefix(session, prefix) &&
    undoCommand(html`Undo this and all later changes below ${keyText(prefix)}`, prefix, [`--to=${big(revision) - 1n}`, '--prune']);
  const commands = (/** @type {boolean} */ failed) =>
    loaded.data &&
    html`<details open=${failed || undefined}><summary>Commands</summary>${revisionCommands(session, row ?? { revision })}${later}</details>`;
  return html`
    <${PlanDialog} title="Undo revision ${revision}" verb="Undo" plan=${(/** @type {AbortSignal} */ signal) => planUndo(goal, signal)} inputs=${[revision, narrow, includeLeased]} onClose=${onClose} alternative=${commands}>
      ${row && rowFacts(row)}
      ${prefix && html`<${Switch} label=${html`<span class="clip">Only keys with the prefix ${keyText(prefix)}</span>`} checked=${narrow} onChange=${setNarrow} />`}
      <${Switch} label="Also change keys of live leases" checked=${includeLeased} onChange=${setIncludeLeased} />
    <//>`;
}
