// The parts of a row that describes a revision.
import { fromBase64 } from '../core/bytes.js';
import { clock, num, plural, size } from '../core/format.js';
import { tag } from '../parts/controls.js';
import { html } from '../parts/html.js';
import { keyLink } from '../parts/text.js';

/** @param {Api.RevisionChanges} row */
export const timeOf = ({ origin }) => (origin?.time_millis ? clock(origin.time_millis) : '–');

/** @param {Api.RevisionChanges} row */
export function changedKeys({ revision, keys = [], puts, deletes }) {
  const unlisted = num(puts) + num(deletes) - keys.length;
  const line = (/** @type {Api.KeyChange} */ { key, deleted, version, value_bytes }) => html`
    <li class="row">
      ${deleted ? tag('Deleted', 'bad') : version === '1' ? tag('Created', 'good') : tag('Changed')}
      <span class="clip">${keyLink(fromBase64(key), { version: revision, against: 'previous' })}</span>
      <span class="n dim small push optional">${!deleted && size(value_bytes)}</span>
    </li>`;
  return html`<ul class="changed">${keys.map(line)}${unlisted > 0 && html`<li class="dim small">and ${plural(unlisted, 'more key')}</li>`}</ul>`;
}
