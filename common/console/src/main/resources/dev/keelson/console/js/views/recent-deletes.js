// Who deleted some keys and when, with Undo.
import { useState } from 'preact/hooks';
import { toBase64 } from '../core/bytes.js';
import { ago, num, plural } from '../core/format.js';
import { useLoad } from '../core/loading.js';
import { mayWriteAnything, useSession } from '../core/session.js';
import { html } from '../parts/html.js';
import { writerName } from '../parts/names.js';
import { failure } from '../parts/states.js';
import { advanceFeed } from './change-feed.js';
import { changedKeys } from './change-rows.js';
import { UndoDialog } from './undo-dialog.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */

const ROWS = 5;

/** @param {{revision: string, prefix: Bytes, hidden?: boolean}} props */
export function UndoButton({ revision, prefix, hidden }) {
  const label = mayWriteAnything(useSession()) ? 'Undo…' : 'Details';
  const [open, setOpen] = useState(false);
  return html`
    ${!hidden && html`<button type="button" class="compact" onClick=${() => setOpen(true)}>${label}</button>`}
    ${open && html`<${UndoDialog} revision=${revision} prefix=${prefix} onClose=${() => setOpen(false)} />`}`;
}

/** The list gets no new rows, so that it holds still. @param {{prefix: Bytes, text?: Bytes}} props `text` is a part of the keys */
export function RecentDeletes({ prefix, text = '' }) {
  const filter = { prefix: toBase64(prefix), key_text: toBase64(text), kinds: ['DELETE'] };
  const { data, error } = useLoad(
    (signal, /** @type {import('./change-feed.js').Feed | undefined} */ previous) =>
      advanceFeed({ filter, wanted: ROWS, live: false }, previous, signal),
    [prefix, text],
  );
  if (!data) return failure(error);
  const searching = data.next > 0n && data.rows.length < ROWS;
  if (data.rows.length === 0 && !searching) return null;
  const entry = (/** @type {Api.RevisionChanges} */ row) => html`
    <li key=${row.revision}>
      <div class="row">
        <p><b>${plural(num(row.deletes), 'key')}</b> deleted ${row.origin?.time_millis ? ago(row.origin.time_millis) : `at revision ${row.revision}`} by ${writerName(row.origin)}</p>
        <span class="push"><${UndoButton} revision=${row.revision} prefix=${prefix} /></span>
      </div>
      ${changedKeys(row)}
    </li>`;
  return html`
    <section class="card deletes" aria-label="Recent deletes">
      <header><h2>Recent deletes</h2></header>
      <ul>${data.rows.map(entry)}</ul>
      ${searching && html`<footer>Searching older revisions, now at ${String(data.next)}…</footer>`}
    </section>`;
}
