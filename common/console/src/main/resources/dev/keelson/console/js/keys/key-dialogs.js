// Restoring a version of a key, and deleting a key.
import { change } from '../core/address.js';
import { toText } from '../core/bytes.js';
import { count } from '../core/format.js';
import { value } from '../core/inspect.js';
import { useAction, useLoad } from '../core/loading.js';
import { deleteIfUnchanged, putIfUnchanged } from '../core/writes.js';
import { Dialog } from '../parts/dialog.js';
import { html } from '../parts/html.js';
import { Notice, whenLoaded } from '../parts/states.js';
import { keyText } from '../parts/text.js';
import { toast } from '../parts/toast.js';
import { Code } from './code.js';
import { difference } from './lines.js';
import { formatOf } from './value-pane.js';
import { objectKind, SHOWN_BYTES } from './values.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {{name: Bytes, version: Api.Version, onClose: () => void}} Props */

/** The revision that a write must compare, which is 0 for a key that does not exist. @param {Api.Value} content */
export const liveRevision = ({ version }) => (version && !version.deleted ? version.revision : '0');

/** @param {Api.Value | undefined} content */
export const bypassWarning = (content) =>
  (objectKind(content) || content?.format === 'encrypted') &&
  html`<${Notice} tone="warn">This change bypasses the Kubernetes API server, including its validation and admission control.<//>`;

/** @param {Bytes} name @param {string} revision @param {AbortSignal} signal */
async function loadPreview(name, revision, signal) {
  const old = await value(name, { revision, rendering: 'AUTO', limit: SHOWN_BYTES }, signal);
  const current = await value(name, { rendering: 'AUTO', limit: SHOWN_BYTES, linearizable: true }, signal);
  return { old, current, lines: difference(liveRevision(current) === '0' ? undefined : toText(current.bytes), toText(old.bytes)) };
}

/** @param {Props} props */
export function RestoreDialog({ name, version, onClose }) {
  const { revision } = version;
  const preview = useLoad((signal) => loadPreview(name, revision, signal), [name, revision], 0);
  const action = useAction();
  const run = () =>
    action.run(async () => {
      if (!preview.data) return;
      const stored = await value(name, { revision, rendering: 'RAW', reveal: preview.data.old.masked });
      if (stored.masked || liveRevision(stored) !== revision) throw new Error('This version is no longer available.');
      const written = await putIfUnchanged(name, stored.bytes, liveRevision(preview.data.current));
      if (!written) {
        preview.reload();
        throw new Error('Nothing was restored, because the key has changed. Check the new difference and try again.');
      }
      toast(`Restored as revision ${count(written)}`);
      change({ version: '', at: '' });
      onClose();
    });
  const render = (/** @type {Awaited<ReturnType<typeof loadPreview>>} */ { old, current, lines }) => html`
    ${bypassWarning(old)}
    ${version.lease && liveRevision(current) === '0' && html`<${Notice} tone="warn">This version had a lease. The restored key has none, so it will not expire.<//>`}
    ${old.masked && html`<${Notice} tone="quiet">Masked data is restored too, but its changes are not shown. The member logs that the data was read.<//>`}
    <${Code} label="Changes" lines=${lines} structured=${formatOf(old).structured} />`;
  return html`
    <${Dialog} wide title="Restore revision ${count(revision)}?" onClose=${onClose} action=${action} submit=${{ label: 'Restore', run, disabled: !preview.data }}>
      <p>The old value of ${keyText(name)} is written as a new revision.</p>
      ${whenLoaded(preview, render, 3)}
    <//>`;
}

/** @param {Props & {content?: Api.Value}} props */
export function DeleteKeyDialog({ name, version, content, onClose }) {
  const action = useAction();
  const run = () =>
    action.run(async () => {
      const revision = await deleteIfUnchanged(name, version.revision);
      if (!revision) throw new Error('Nothing was deleted, because the key has changed. Close this dialog to see its new value.');
      toast(`Deleted at revision ${count(revision)}`);
      onClose();
    });
  return html`
    <${Dialog} title="Delete this key?" onClose=${onClose} action=${action} submit=${{ label: 'Delete', danger: true, run }}>
      <p>You can restore ${keyText(name)} from its history until the next compaction.</p>
      ${bypassWarning(content)}
    <//>`;
}
