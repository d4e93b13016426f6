// Edits a value. A save succeeds only if nobody has changed the key since it was read.
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { toText } from '../core/bytes.js';
import { count } from '../core/format.js';
import { value } from '../core/inspect.js';
import { useAction } from '../core/loading.js';
import { putIfUnchanged } from '../core/writes.js';
import { onValue } from '../parts/controls.js';
import { Dialog } from '../parts/dialog.js';
import { html } from '../parts/html.js';
import { icon } from '../parts/icon.js';
import { writerName } from '../parts/names.js';
import { Notice } from '../parts/states.js';
import { toast } from '../parts/toast.js';
import { Code } from './code.js';
import { bytesOf, setDraft, textOf } from './drafts.js';
import { bypassWarning, liveRevision } from './key-dialogs.js';
import { difference } from './lines.js';

/** @typedef {{name: import('../core/bytes.js').Bytes, draft: import('./drafts.js').Draft}} Props */

/** @param {string} text */
function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** @param {Api.Value} stored */
const conflictNotice = (stored) => html`
  <${Notice} tone="warn">
    ${
      liveRevision(stored) === '0'
        ? html`<b>The key was deleted while you were editing.</b> Nothing was saved. Overwrite creates the key again.`
        : html`<b>The key was changed while you were editing</b>, at revision ${count(stored.version?.revision)} by ${writerName(stored.version?.origin)}. Nothing was saved. The lines below compare the stored value (−) with your draft (+).`
    }
    ${stored.masked && ' The stored value is masked.'}
  <//>`;

/** @param {Props & {onClose: () => void}} props */
function ReviewDialog({ name, draft, onClose }) {
  const [stored, setStored] = useState(draft.base);
  const action = useAction();
  const conflict = stored !== draft.base;
  const bytes = bytesOf(draft);
  const lines = useMemo(
    () => difference(liveRevision(stored) === '0' ? undefined : textOf(stored.bytes, draft.escapes), draft.text),
    [stored, draft],
  );
  const run = () =>
    action.run(async () => {
      const revision = await putIfUnchanged(name, bytes, liveRevision(stored));
      if (!revision) return setStored(await value(name, { rendering: 'RAW', reveal: draft.reveal, linearizable: true }));
      toast(`Saved as revision ${count(revision)}`);
      return setDraft(name, undefined);
    });
  return html`
    <${Dialog} wide title=${conflict ? 'Conflict' : 'Review changes'} cancel="Back to draft" onClose=${onClose} action=${action} submit=${{ label: conflict ? 'Overwrite' : 'Save', danger: conflict, run }}>
      ${conflict && html`<div role="alert">${conflictNotice(stored)}</div>`}
      ${bypassWarning(draft.base)}
      ${draft.base.format === 'json' && !isJson(toText(bytes)) && html`<${Notice} tone="warn">The stored value is JSON, but your draft is not valid JSON.<//>`}
      <${Code} label="Changes" lines=${lines} />
    <//>`;
}

/** @param {Props} props */
export function Editor({ name, draft }) {
  const [reviewing, setReviewing] = useState(false);
  const area = useRef(/** @type {HTMLTextAreaElement | null} */ (null));
  useLayoutEffect(() => area.current?.focus(), []);
  const unchanged = draft.text === useMemo(() => textOf(draft.base.bytes, draft.escapes), [draft.base]);
  /** @param {KeyboardEvent} event */
  const shortcut = (event) => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey) && !unchanged) setReviewing(true);
  };
  return html`
    <div class="value">
      <header>
        <h2>Editing revision ${count(draft.base.version?.revision)}</h2>
        <button type="button" class="compact push" onClick=${() => setDraft(name, undefined)}>Discard</button>
        <button type="button" class="compact primary" disabled=${unchanged} onClick=${() => setReviewing(true)}>Review and save…</button>
      </header>
      <textarea ref=${area} aria-label="Draft" spellcheck=${false} value=${draft.text} onInput=${onValue((text) => setDraft(name, { ...draft, text }))} onKeyDown=${shortcut} />
      <footer>${icon('info')}<span>${draft.escapes ? 'In this value, \\xNN is a byte and \\u{N} is a character.' : 'The text is saved exactly as you type it.'}</span></footer>
      ${reviewing && html`<${ReviewDialog} name=${name} draft=${draft} onClose=${() => setReviewing(false)} />`}
    </div>`;
}
