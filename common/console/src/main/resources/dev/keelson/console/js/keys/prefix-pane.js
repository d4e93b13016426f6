// The selected prefix: what it contains, and how to delete it.

import { useState } from 'preact/hooks';
import { go, link } from '../core/address.js';
import { unescaped } from '../core/bytes.js';
import { count, plural, rev, size } from '../core/format.js';
import { usage } from '../core/inspect.js';
import { useAction, useLoad } from '../core/loading.js';
import { mayWritePrefix, useSession } from '../core/session.js';
import { countKeys, deletePrefix } from '../core/writes.js';
import { facts, IconButton, Input, moreLink } from '../parts/controls.js';
import { Dialog } from '../parts/dialog.js';
import { html } from '../parts/html.js';
import { icon } from '../parts/icon.js';
import { Card } from '../parts/layout.js';
import { registryWarning } from '../parts/plan-dialog.js';
import { Notice, whenLoaded } from '../parts/states.js';
import { keyText } from '../parts/text.js';
import { toast } from '../parts/toast.js';
import { RecentDeletes } from '../views/recent-deletes.js';
import { countedAgo, keySizeTable, spaceTable } from '../views/space-table.js';
import { selection } from './selection.js';
import { Title } from './title.js';
import { ExportDialog } from './transfer.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */

/** @param {{prefix: Bytes, onClose: () => void}} props */
function DeleteDialog({ prefix, onClose }) {
  const [typed, setTyped] = useState('');
  const counted = useLoad(() => countKeys(prefix), [prefix], 0);
  const action = useAction();
  const run = () =>
    action.run(async () => {
      const deleted = counted.data && (await deletePrefix(prefix, counted.data.revision));
      if (!deleted) {
        counted.reload();
        throw new Error('Nothing was deleted, because keys were added after they were counted. Check the new count and try again.');
      }
      toast(`Deleted ${plural(deleted.keys, 'key')} at revision ${rev(deleted.revision)}`);
      go(selection({}));
    });
  const warning = (/** @type {{keys: string}} */ { keys }) =>
    html`<${Notice} tone="bad">This deletes <b>${plural(keys, 'key')}</b> with the prefix ${keyText(prefix)}.<//>`;
  return html`
    <${Dialog} title="Delete this prefix?" onClose=${onClose} action=${action} submit=${{ label: 'Delete keys', run, danger: true, disabled: !counted.data || unescaped(typed) !== prefix }}>
      ${whenLoaded(counted, warning, 1)}
      ${registryWarning(prefix)}
      <${Input} label="Type the prefix to confirm" class="key" autofocus value=${typed} onChange=${setTyped} />
    <//>`;
}

/** @param {{prefix: Bytes, at?: string, onCreate?: () => void}} props */
export function PrefixPane({ prefix, at, onCreate }) {
  const session = useSession();
  const [deleting, setDeleting] = useState(false);
  const [exporting, setExporting] = useState(false);
  const loaded = useLoad((signal) => usage(prefix, { limit: 8, keys: true }, signal), [prefix], 10_000);
  const total = loaded.data?.total;
  const actions = html`
    ${onCreate && html`<button type="button" onClick=${onCreate}>${icon('plus')}Add key</button>`}
    <a class="button" href=${link('changes', { prefix })}>${icon('eye')}Watch</a>
    <button type="button" onClick=${() => setExporting(true)}>${icon('download')}Export…</button>
    ${!at && mayWritePrefix(session, prefix) && html`<${IconButton} name="trash" label="Delete prefix" disabled=${session.no_leader} onClick=${() => setDeleting(true)} />`}`;
  const contents = (/** @type {Api.Usage} */ level) => html`
    <${Card} title=${at ? 'Current contents' : 'Contents'} note=${countedAgo(level)} action=${moreLink(link('usage', { prefix }), 'Usage')}>
      ${spaceTable(prefix, level, (child) => selection({ prefix: child }))}
    <//>
    ${level.largest_keys && html`<${Card} title="Largest keys">${keySizeTable(level.largest_keys.slice(0, 8))}<//>`}`;
  return html`
    <${Title} name=${prefix} actions=${actions}>
      ${facts([
        ['Keys', total ? count(total.keys) : '–'],
        ['Stored size', total ? size(total.live_bytes) : '–'],
        ['History', total ? size(total.history_bytes) : '–'],
      ])}
    <//>
    <div class="contents stack">${whenLoaded(loaded, contents)}${!at && html`<${RecentDeletes} prefix=${prefix} />`}</div>
    ${exporting && html`<${ExportDialog} prefix=${prefix} at=${at} onClose=${() => setExporting(false)} />`}
    ${deleting && html`<${DeleteDialog} prefix=${prefix} onClose=${() => setDeleting(false)} />`}`;
}
