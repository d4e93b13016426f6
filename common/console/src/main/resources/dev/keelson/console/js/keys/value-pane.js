// The decoded value of a key, or the difference between two versions.

import { useMemo } from 'preact/hooks';
import { change } from '../core/address.js';
import { isUtf8, parentOf, toText } from '../core/bytes.js';
import { bytesOfArray, download, readFile } from '../core/files.js';
import { clock, rev, size } from '../core/format.js';
import { value } from '../core/inspect.js';
import { useAction } from '../core/loading.js';
import { useSession } from '../core/session.js';
import { Choice, copy, FileButton, IconButton, onValue } from '../parts/controls.js';
import { html } from '../parts/html.js';
import { icon } from '../parts/icon.js';
import { Empty, failure, whenLoaded } from '../parts/states.js';
import { safe } from '../parts/text.js';
import { Code } from './code.js';
import { startDraft } from './drafts.js';
import { difference, linesOf } from './lines.js';
import { objectKind } from './values.js';

/** @typedef {import('./values.js').Shown} Shown */

// Far above the default --max-request-bytes, which the member enforces.
const UPLOADED_BYTES = 10 << 20;

const HEX = ['HEX', 'Hex'];
const STRUCTURED = [['YAML', 'YAML'], ['JSON', 'JSON'], HEX];

/** @typedef {{renderings: string[][], note: string, structured?: boolean, editable?: boolean}} Format */

/** @type {Format} */
const OTHER = { renderings: [['AUTO', 'Text'], HEX], note: '' };

/** @type {Partial<Record<string, Format>>} */
const FORMATS = {
  kubernetes: { renderings: STRUCTURED, note: 'Decoded from Kubernetes protobuf. Edit it with kubectl.', structured: true },
  json: { renderings: STRUCTURED, note: 'Stored as JSON.', structured: true, editable: true },
  cbor: { renderings: STRUCTURED, note: 'Decoded from CBOR, which cannot be edited here.', structured: true },
  compressed: { renderings: STRUCTURED, note: 'Compressed by Kubernetes. Edit it with kubectl.', structured: true },
  text: { ...OTHER, note: 'Stored as text.', editable: true },
  binary: { renderings: [['AUTO', 'Hex']], note: 'Binary data.', editable: true },
  encrypted: { ...OTHER, note: 'Encrypted.' },
};

/** @param {Api.Value | undefined} content */
export const formatOf = (content) => FORMATS[content?.format ?? ''] ?? OTHER;

/** @param {Api.Version} version */
export const versionName = ({ origin, revision }) => (origin?.time_millis ? clock(origin.time_millis) : `revision ${rev(revision)}`);

/** @param {Shown} shown @param {boolean} revealed */
function footnote({ content, before, compared }, revealed) {
  if (content?.next_offset || before?.next_offset)
    return `Only the first ${size(content?.bytes.length)} are shown. Use keelson get for the whole value.`;
  if (compared && (content?.masked || before?.masked)) return 'Masked data is not compared. Select Reveal to see whether it has changed.';
  if (content?.masked) return 'Secret data is masked.';
  if (revealed) return 'Revealed. The member has logged this access.';
  return safe(`${formatOf(content).note} ${content?.problem ?? ''}`);
}

/** @param {import('./lines.js').Line[]} lines @param {import('./values.js').Wanted} wanted @param {boolean | undefined} masked */
function comparison(lines, { previous, selected, current }, masked) {
  const total = (/** @type {string} */ kind) => lines.filter((line) => line.change === kind).length;
  return html`
    <select class="small" aria-label="Compare with" value=${previous || selected === current ? 'previous' : ''} onChange=${onValue((against) => change({ against }))}>
      <option value="" disabled=${selected === current}>Compared with current</option>
      <option value="previous">Compared with previous</option>
    </select>
    ${!masked && html`<span class="row optional"><span class="key good toned">+${total('add')}</span><span class="key bad toned">−${total('del')}</span></span>`}`;
}

/**
 * @param {object} props
 * @param {import('../core/bytes.js').Bytes} props.name
 * @param {import('../core/loading.js').Loaded<Shown>} props.shown
 * @param {import('./values.js').Wanted} props.wanted
 * @param {(reveal: boolean) => void} props.onReveal
 * @param {boolean} props.editable
 */
export function ValuePane({ name, shown, wanted, onReveal, editable }) {
  const session = useSession();
  const action = useAction();
  const { content, before, after, compared } = shown.data ?? {};
  const lines = useMemo(() => (compared ? difference(before?.text, after?.text) : linesOf(content?.text)), [shown.data]);
  const { renderings: all, structured, editable: isText } = formatOf(content);
  const masked = content?.masked || before?.masked;
  const renderings = all.filter((option) => !masked || option !== HEX);
  const automatic = structured ? (objectKind(content) ? 'YAML' : 'JSON') : 'AUTO';
  const rendering = renderings.some(([option]) => option === wanted.rendering) ? wanted.rendering : automatic;
  const stored = async () => (await value(name, { revision: content?.version?.revision, rendering: 'RAW', reveal: wanted.reveal })).bytes;
  const copyValue = async () => {
    const bytes = isText ? await stored() : undefined;
    await copy(bytes !== undefined && isUtf8(bytes) ? toText(bytes) : (content?.text ?? ''));
  };
  const save = async () =>
    download(
      name.slice(parentOf(name).length),
      '',
      Uint8Array.from(await stored(), (byte) => byte.charCodeAt(0)),
    );
  const upload = async (/** @type {File} */ file) =>
    startDraft(name, wanted.reveal, session.user, bytesOfArray(await readFile(file, UPLOADED_BYTES, 'Use keelson put.')));
  const body = () => {
    if (lines.length)
      return html`<${Code} key=${wanted.selected} label="Value" lines=${lines} structured=${structured && rendering !== 'HEX'} />`;
    return html`<${Empty} name="file" title=${content ? 'The value is empty' : 'The last value is compacted'} />`;
  };
  return html`
    <div class="value">
      <header>
        <${Choice} label="Format" options=${renderings} value=${rendering} onChange=${(/** @type {string} */ as) => change({ as })} />
        <span class="push" />
        ${wanted.selected && comparison(lines, wanted, masked)}
        ${(masked || wanted.reveal) && html`<button type="button" class="compact" onClick=${() => onReveal(!wanted.reveal)}>${icon('eye')}${wanted.reveal ? 'Mask' : 'Reveal'}</button>`}
        ${
          content &&
          !masked &&
          !wanted.selected &&
          html`
          <${IconButton} name="copy" label="Copy value" class="plain" onClick=${() => action.run(copyValue)} />
          <${IconButton} name="download" label="Download value" class="plain" onClick=${() => action.run(save)} />`
        }
        ${
          editable &&
          isText &&
          !masked &&
          !wanted.selected &&
          html`
          <${FileButton} icon label="Upload value" disabled=${session.no_leader} onFile=${(/** @type {File} */ file) => action.run(() => upload(file))} />
          <button type="button" class="compact" disabled=${session.no_leader} onClick=${() => action.run(() => startDraft(name, wanted.reveal, session.user))}>${icon('edit')}Edit</button>`
        }
      </header>
      ${failure(action.error)}
      ${whenLoaded(shown, body, 8)}
      <footer>${content && html`${icon(masked || !isText ? 'lock' : 'info')}<span>${footnote({ content, before, compared: Boolean(compared) }, wanted.reveal)}</span>`}</footer>
    </div>`;
}
