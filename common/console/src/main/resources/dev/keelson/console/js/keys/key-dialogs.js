// Restoring a version of a key, and deleting a key.
import { useState } from 'preact/hooks';
import { change } from '../core/address.js';
import { toBase64, toText } from '../core/bytes.js';
import { num, rev, size } from '../core/format.js';
import { value } from '../core/inspect.js';
import { useAction, useLoad } from '../core/loading.js';
import { deleteIfUnchanged, liveVersion, preparePut, sendPut } from '../core/writes.js';
import { Dialog } from '../parts/dialog.js';
import { html } from '../parts/html.js';
import { Notice, whenLoaded } from '../parts/states.js';
import { keyText } from '../parts/text.js';
import { toast } from '../parts/toast.js';
import { Code } from './code.js';
import { difference } from './lines.js';
import { PutChanges, PutFacts } from './put-preview.js';
import { formatOf } from './value-pane.js';
import { objectKind, SHOWN_BYTES } from './values.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {{name: Bytes, version: Api.Version, onClose: () => void}} Props */

/** @param {Api.Value | undefined} content */
export const bypassWarning = (content) =>
  (objectKind(content) || content?.format === 'encrypted') &&
  html`<${Notice} tone="warn">This change bypasses the Kubernetes API server, including its validation and admission control.<//>`;

/** The stored bytes of a version. @param {Bytes} name @param {string} revision @param {boolean} reveal @param {AbortSignal} [signal] */
async function readVersion(name, revision, reveal, signal) {
  const content = await value(name, { revision, rendering: 'RAW', reveal }, signal);
  if (liveVersion(content)?.revision !== revision || (reveal && content.masked)) throw new Error('This version is no longer available.');
  return content;
}

/** Whether only the decoded text of a value can be shown or read. @param {Api.Value} content */
const needsDecoding = (content) =>
  content.masked || objectKind(content) || ['cbor', 'compressed', 'encrypted'].includes(content.format ?? '');

/** A version is restored with its own lease, as by `keelson undo`. @param {Bytes} name @param {string} revision @param {AbortSignal} signal */
async function prepareRestore(name, revision, signal) {
  const old = await readVersion(name, revision, false, signal);
  const current = await value(name, { rendering: 'RAW', linearizable: true }, signal);
  const put = await preparePut(name, old.bytes, liveVersion(current), old.version?.lease);
  if (![old, current].some(needsDecoding)) return { old, current, put };
  const decode = (/** @type {string} */ at) => value(name, { revision: at, rendering: 'AUTO', limit: SHOWN_BYTES }, signal);
  const [before, after] = [put.replaces && (await decode(put.replaces.revision)), await decode(revision)];
  const lines = difference(before && toText(before.bytes), toText(after.bytes));
  return { old, current, put, decoded: { lines, partial: Boolean(before?.next_offset || after.next_offset) } };
}

/** @param {Awaited<ReturnType<typeof prepareRestore>>} restore */
const restorePreview = ({ old, current, put, decoded }) => html`
  ${bypassWarning(old)}
  ${old.masked && html`<${Notice} tone="quiet">Masked data is restored too, but its changes are not shown. The member logs that the data was read.<//>`}
  ${decoded?.partial && html`<${Notice} tone="warn">Only the first ${size(SHOWN_BYTES)} are compared. The whole value is restored.<//>`}
  <${PutFacts} put=${put} wanted=${old.version?.lease} size=${old.masked ? num(old.version?.value_bytes) : undefined} />
  ${
    decoded
      ? html`<${Code} label="Changes" lines=${decoded.lines} structured=${formatOf(old).structured} />`
      : html`<${PutChanges} put=${put} stored=${current.bytes} />`
  }`;

/** @param {Props} props */
export function RestoreDialog({ name, version, onClose }) {
  const { revision } = version;
  const [attempt, setAttempt] = useState(0);
  const preview = useLoad((signal) => prepareRestore(name, revision, signal), [name, revision, attempt], 0);
  const action = useAction();
  const run = () =>
    action.run(async () => {
      if (!preview.data) return;
      const { put, old } = preview.data;
      // The member logs each read of masked data, so it is read only now.
      const secret = old.masked && { value: toBase64((await readVersion(name, revision, true)).bytes) };
      const written = await sendPut({ ...put, request: { ...put.request, ...secret } });
      if (!written) {
        setAttempt(attempt + 1);
        throw new Error('Nothing was restored, because the key or its lease has changed. Check the new preview and try again.');
      }
      toast(`Restored as revision ${rev(written)}`);
      change({ version: '', at: '' });
      onClose();
    });
  return html`
    <${Dialog} wide title="Restore revision ${rev(revision)}?" onClose=${onClose} action=${action} submit=${{ label: 'Restore', run, disabled: !preview.data }}>
      <p>The old value of ${keyText(name)} is written as a new revision.</p>
      ${whenLoaded(preview, restorePreview, 3)}
    <//>`;
}

/** @param {Props & {content?: Api.Value}} props */
export function DeleteKeyDialog({ name, version, content, onClose }) {
  const action = useAction();
  const run = () =>
    action.run(async () => {
      const revision = await deleteIfUnchanged(name, version.revision);
      if (!revision) throw new Error('Nothing was deleted, because the key has changed. Close this dialog to see its new value.');
      toast(`Deleted at revision ${rev(revision)}`);
      onClose();
    });
  return html`
    <${Dialog} title="Delete this key?" onClose=${onClose} action=${action} submit=${{ label: 'Delete', danger: true, run }}>
      <p>You can restore ${keyText(name)} from its history until the next compaction.</p>
      ${bypassWarning(content)}
    <//>`;
}
