// Chooses the revision at which the tree and its values are read.
import { useState } from 'preact/hooks';
import { change, revisionIn } from '../core/address.js';
import { big, rev } from '../core/format.js';
import { revision } from '../core/inspect.js';
import { useAction } from '../core/loading.js';
import { Input } from '../parts/controls.js';
import { Dialog } from '../parts/dialog.js';
import { html } from '../parts/html.js';

/** @param {string} typed a revision @param {string} time in the local time zone */
async function resolve(typed, time) {
  const wanted = revisionIn(typed.replaceAll(',', '').trim());
  if (!time && !wanted) throw new Error('A revision is a positive whole number.');
  const found = await revision(time ? { time_millis: String(new Date(time).getTime()) } : { revision: wanted });
  const result = time ? found.revision : wanted;
  if (!result) throw new Error('The store has no record of that time.');
  if (big(result) > big(found.header.revision)) throw new Error(`The newest revision is ${rev(found.header.revision)}.`);
  if (big(result) < big(found.compact_revision))
    throw new Error(`That revision is compacted. The oldest revision is ${rev(found.compact_revision)}.`);
  return result;
}

/** @param {{at?: string, onClose: () => void}} props */
export function AsOfDialog({ at, onClose }) {
  const [{ typed, time }, setMoment] = useState({ typed: at ?? '', time: '' });
  const action = useAction();
  const run = () =>
    action.run(async () => {
      change({ at: typed || time ? await resolve(typed, time) : '', version: '' });
      onClose();
    });
  return html`
    <${Dialog} title="Browse the past" onClose=${onClose} action=${action} submit=${{ label: typed || time ? 'Show' : 'Show the present', run }}>
      <p>Show the keys as they were at a revision or time that has not been compacted. Leave both fields empty to return to the present.</p>
      <${Input} label="Revision" inputmode="numeric" autofocus value=${typed} onChange=${(/** @type {string} */ value) => setMoment({ typed: value, time: '' })} />
      <${Input} label="Or local time" type="datetime-local" step="1" value=${time} onChange=${(/** @type {string} */ value) => setMoment({ typed: '', time: value })} />
    <//>`;
}
