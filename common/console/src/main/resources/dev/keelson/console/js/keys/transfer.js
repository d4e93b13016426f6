// Exports a prefix to a file, and imports one.
import { useState } from 'preact/hooks';
import { MOST_BYTES, newestRevision, readPrefix } from '../core/bulk-reads.js';
import { escaped, fromBase64, unescaped } from '../core/bytes.js';
import { exportText } from '../core/export-file.js';
import { download, readFile } from '../core/files.js';
import { plural, size } from '../core/format.js';
import { parseImport } from '../core/import-file.js';
import { useLoad } from '../core/loading.js';
import { planImport } from '../core/plans.js';
import { mayWrite, useSession } from '../core/session.js';
import { Command } from '../parts/command.js';
import { FileButton, facts, Input, Switch } from '../parts/controls.js';
import { Dialog } from '../parts/dialog.js';
import { html } from '../parts/html.js';
import { PlanDialog } from '../parts/plan-dialog.js';
import { failure, Notice, skeleton } from '../parts/states.js';
import { keyText, safe } from '../parts/text.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */

/** @param {Bytes} prefix @param {string | undefined} at @param {AbortSignal} signal */
async function loadExport(prefix, at, signal) {
  const revision = at ?? (await newestRevision(prefix, signal));
  const keys = await readPrefix(prefix, revision, signal);
  const entries = [...keys].flatMap(([key, { value, lease }]) => (lease ? [] : [{ key, value: fromBase64(value) }]));
  return { revision, file: new Blob([exportText(prefix, entries)]), keys: entries.length, leased: keys.size - entries.length };
}

/** @param {{prefix: Bytes, at?: string, onClose: () => void}} props */
export function ExportDialog({ prefix, at, onClose }) {
  const { data, error } = useLoad((signal) => loadExport(prefix, at, signal), [prefix, at], 0);
  function run() {
    if (data) download(prefix, '.json', data.file);
    onClose();
  }
  const summary = data && [
    facts([
      ['Keys', plural(data.keys, 'key')],
      ['Revision', data.revision],
      ['File size', size(data.file.size)],
    ]),
    data.keys === 0 && html`<${Notice} tone="warn">The export is empty.<//>`,
    data.leased > 0 && html`<p>Skips ${plural(data.leased, 'key')} with a lease. Add --include-leased to the command to export them.</p>`,
    html`<${Notice} tone="quiet">The file contains all values unmasked, including any Secrets.<//>`,
  ];
  return html`
    <${Dialog} title=${html`Export ${keyText(prefix)}`} onClose=${onClose} submit=${{ label: 'Download', run, disabled: !data }}>
      ${error ? failure(error) : (summary ?? skeleton(2))}
      <${Command} name="export" operands=${[prefix]} flags=${at ? [`--at=${at}`] : []} />
    <//>`;
}

/** @param {{onClose: () => void}} props */
export function ImportDialog({ onClose }) {
  const session = useSession();
  const [chosen, setChosen] = useState(/** @type {File | undefined} */ (undefined));
  const [typed, setTyped] = useState(/** @type {string | undefined} */ (undefined));
  const [prune, setPrune] = useState(false);
  // Base64 and escapes make a file larger than its keys.
  const parsed = useLoad(
    async () => (chosen ? parseImport(await readFile(chosen, 2 * MOST_BYTES, 'Use keelson import.')) : null),
    [chosen],
    0,
  );
  const file = parsed.data;
  const text = typed ?? escaped(file?.prefix ?? '');
  const target = unescaped(text);
  function choose(/** @type {File} */ next) {
    setChosen(next);
    setTyped(undefined);
  }
  async function plan(/** @type {AbortSignal} */ signal) {
    if (!file) return null;
    if (file.prefix && target && file.prefix.endsWith('/') !== target.endsWith('/'))
      throw new Error(`The destination must ${target.endsWith('/') ? 'not end' : 'end'} with a slash, like the prefix of the file.`);
    if (prune && (file.partial || file.prefix === undefined))
      throw new Error('The file does not say that it has all keys of a prefix. To delete other keys, use keelson import --prefix.');
    if (prune && !target) throw new Error('With an empty destination, keys in the whole cluster would be deleted.');
    const entries = file.entries.map((entry) => ({ ...entry, key: target + entry.key.slice(file.prefix?.length) }));
    return planImport({ entries, prefix: target, prune, mayWrite: (key) => mayWrite(session, key) }, signal);
  }
  return html`
    <${PlanDialog} title="Import keys" verb="Import" plan=${plan} inputs=${[file, target, prune]} onClose=${onClose}>
      <div class="row"><${FileButton} label="Choose a file…" onFile=${choose} /><span class="dim clip">${chosen ? safe(chosen.name) : 'An export of Keelson, etcdctl or Consul'}</span></div>
      ${failure(parsed.error)}
      ${file?.entries.length === 0 && html`<${Notice} tone="warn">The file has no keys.<//>`}
      ${
        file &&
        html`
        <${Input} label="Destination prefix" class="key" hint=${file.prefix ? html`Replaces the file's prefix ${keyText(file.prefix)}` : 'Is put before each key of the file.'} value=${text} onChange=${setTyped} />
        <${Switch} label="Also delete the keys that the file does not have" checked=${prune} onChange=${setPrune} />`
      }
    <//>`;
}
