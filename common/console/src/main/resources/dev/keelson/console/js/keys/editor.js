// Edits a value. A save succeeds only if nobody has changed the key since it was read.

import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { fromBase64, isPlain, isUtf8, toText } from '../core/bytes.js';
import { rev } from '../core/format.js';
import { value } from '../core/inspect.js';
import { formatJson, jsonProblem } from '../core/json-text.js';
import { useAction, useLoad } from '../core/loading.js';
import { liveVersion, preparePut, sendPut } from '../core/writes.js';
import { onValue, Switch } from '../parts/controls.js';
import { Dialog } from '../parts/dialog.js';
import { html } from '../parts/html.js';
import { icon } from '../parts/icon.js';
import { writerName } from '../parts/names.js';
import { Notice, whenLoaded } from '../parts/states.js';
import { safe } from '../parts/text.js';
import { toast } from '../parts/toast.js';
import { bytesOf, draftText } from './draft-text.js';
import { setDraft } from './drafts.js';
import { bypassWarning } from './key-dialogs.js';
import { PutChanges, PutFacts } from './put-preview.js';

/** @typedef {{name: import('../core/bytes.js').Bytes, draft: import('./drafts.js').Draft}} Props */

/** @param {Api.Value} stored */
const conflictNotice = (stored) => html`
  <${Notice} tone="warn">
    ${
      !liveVersion(stored)
        ? html`<b>The key was deleted while you were editing.</b> Nothing was saved. Overwrite creates the key again.`
        : html`<b>The key was changed while you were editing</b>, at revision ${rev(stored.version?.revision)} by ${writerName(stored.version?.origin)}. Nothing was saved. The lines below compare the stored value (−) with your draft (+).`
    }
    ${stored.masked && ' The stored value is masked.'}
  <//>`;

/** An edit keeps the key's lease, or that of the edited version if the key is gone. @param {Props} props @param {import('../core/inspect.js').Content} stored */
async function prepare({ name, draft }, stored) {
  const replaces = liveVersion(stored);
  const lease = (replaces ?? draft.base.version)?.lease;
  return { lease, put: await preparePut(name, bytesOf(draft), replaces, lease) };
}

/** @param {Props & {onClose: () => void}} props */
function ReviewDialog({ name, draft, onClose }) {
  const [stored, setStored] = useState(draft.base);
  const review = useLoad(() => prepare({ name, draft }, stored), [draft, stored], 0);
  const action = useAction();
  const conflict = stored !== draft.base;
  const run = () =>
    action.run(async () => {
      if (!review.data) return undefined;
      const revision = await sendPut(review.data.put);
      if (!revision) return setStored(await value(name, { rendering: 'RAW', reveal: draft.reveal, linearizable: true }));
      toast(`Saved as revision ${rev(revision)}`);
      return setDraft(name, undefined);
    });
  const render = (/** @type {Awaited<ReturnType<typeof prepare>>} */ { put, lease }) => html`
    ${draft.base.format === 'json' && jsonProblem(toText(fromBase64(put.request.value))) && html`<${Notice} tone="warn">The stored value is JSON, but your draft is not valid JSON.<//>`}
    <${PutFacts} put=${put} wanted=${lease} />
    <${PutChanges} put=${put} stored=${stored.bytes} />`;
  return html`
    <${Dialog} wide title=${conflict ? 'Conflict' : 'Review changes'} cancel="Back to draft" onClose=${onClose} action=${action} submit=${{ label: conflict ? 'Overwrite' : 'Save', danger: conflict, disabled: !review.data, run }}>
      ${conflict && html`<div role="alert">${conflictNotice(stored)}</div>`}
      ${bypassWarning(draft.base)}
      ${draft.escapes && html`<${Notice} tone="quiet">Escapes are on, so each \\xNN and \\u{N} in your draft was converted. The lines below show the result.<//>`}
      ${whenLoaded(review, render, 3)}
    <//>`;
}

/** @param {import('./draft-text.js').DraftText} draft */
function footnote({ escapes, source }) {
  if (escapes) return '\\xNN is a byte, and \\u{N} is a character. Write \\x5c for a backslash before x or u.';
  const breaks = source.includes('\r') ? ' New lines end like most other lines.' : '';
  const hidden = isPlain(source, '\r\n\t') ? '' : ' Turn on Escapes to see invisible characters.';
  return `The text is saved as you type it.${breaks}${hidden}`;
}

/** @param {Props} props */
export function Editor({ name, draft }) {
  const [reviewing, setReviewing] = useState(false);
  const area = useRef(/** @type {HTMLTextAreaElement | null} */ (null));
  useLayoutEffect(() => area.current?.focus(), []);
  const { source, escapes } = draft;
  const [initial, note] = useMemo(() => [draftText(source, escapes).text, footnote(draft)], [source, escapes]);
  const unchanged = draft.text === initial && source === draft.base.bytes;
  const isJson = !escapes && (draft.base.format === 'json' || /^\s*(\{\s*"|\[\s*[{"])/.test(draft.text));
  const problem = useMemo(() => (isJson ? jsonProblem(draft.text) : ''), [isJson, draft.text]);
  const format = (/** @type {string} */ label, /** @type {boolean} */ compact) =>
    html`<button type="button" class="compact" disabled=${problem !== ''} onClick=${() => setDraft(name, { ...draft, text: formatJson(draft.text, compact) })}>${label}</button>`;
  /** @param {boolean} wanted */
  const setEscapes = (wanted) => {
    const bytes = bytesOf(draft);
    const possible = wanted || isUtf8(bytes);
    if (!possible) toast('Escapes stay on, because the value is not valid UTF-8.');
    setDraft(name, { ...draft, ...(possible && draftText(bytes, wanted)) });
  };
  /** @param {KeyboardEvent} event */
  const shortcut = (event) => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey) && !unchanged) setReviewing(true);
  };
  return html`
    <div class="value">
      <header>
        <h2>Editing revision ${rev(draft.base.version?.revision)}</h2>
        <span class="push" />
        ${isJson && [format('Format', false), format('Compact', true)]}
        <${Switch} label="Escapes" checked=${escapes} onChange=${setEscapes} />
        <button type="button" class="compact" onClick=${() => setDraft(name, undefined)}>Discard</button>
        <button type="button" class="compact primary" disabled=${unchanged} onClick=${() => setReviewing(true)}>Review and save…</button>
      </header>
      <textarea ref=${area} aria-label="Draft" spellcheck=${false} value=${draft.text} onInput=${onValue((text) => setDraft(name, { ...draft, text }))} onKeyDown=${shortcut} />
      <footer role="status">${problem ? html`${icon('warn')}<span class="bad toned clip">Invalid JSON: ${safe(problem)}</span>` : html`${icon('info')}<span>${note}</span>`}</footer>
      ${reviewing && html`<${ReviewDialog} name=${name} draft=${draft} onClose=${() => setReviewing(false)} />`}
    </div>`;
}
