// The Keys view: the tree or search results, next to the selected key or prefix.

import { useState } from 'preact/hooks';
import { change, linkWith, revisionIn } from '../core/address.js';
import { parentOf } from '../core/bytes.js';
import { plural, rev } from '../core/format.js';
import { usage } from '../core/inspect.js';
import { useLoad } from '../core/loading.js';
import { mayWriteAnything, useSession } from '../core/session.js';
import { IconButton, PrefixField, Switch } from '../parts/controls.js';
import { classes, html } from '../parts/html.js';
import { icon } from '../parts/icon.js';
import { Empty } from '../parts/states.js';
import { countedAgo } from '../views/space-table.js';
import { AsOfDialog } from './as-of.js';
import { KeyPane } from './key-pane.js';
import { NewKeyDialog } from './new-key.js';
import { PrefixPane } from './prefix-pane.js';
import { SearchResults } from './search.js';
import { ImportDialog } from './transfer.js';
import { Tree } from './tree.js';

/** @param {{root: string}} props */
function Totals({ root }) {
  const { data } = useLoad((signal) => usage(root, { limit: 1 }, signal), [root], 10_000);
  return data && `${plural(data.total?.keys, 'key')}${data.restricted ? ' that you can read' : ''}, ${countedAgo(data)}`;
}

/** @param {{params: import('../core/address.js').Params}} props */
export function Keys({ params }) {
  const session = useSession();
  const [dialog, setDialog] = useState('');
  const { key, prefix, search, root = '' } = params;
  const at = revisionIn(params.at);
  const create = mayWriteAnything(session) && !at && !session.no_leader ? () => setDialog('new') : undefined;
  const close = () => setDialog('');

  const browser = search
    ? html`<${SearchResults} root=${root} text=${search} selected=${key} />`
    : html`
      <div class="options">
        <button type="button" class=${classes('plain compact', at && 'past')} onClick=${() => setDialog('time')}>
          ${icon('changes')}<span>As of <b>${at ? `revision ${rev(at)}` : 'now'}</b></span>${icon('down')}
        </button>
        <${Switch} label="Deleted keys" checked=${Boolean(params.deleted)} onChange=${(/** @type {boolean} */ on) => change({ deleted: on ? '1' : '' })} />
      </div>
      <${Tree} root=${root} at=${at} deleted=${Boolean(params.deleted)} selectedKey=${key} selectedPrefix=${prefix} onCreate=${create} />
      <footer>${at ? 'A past revision is read-only.' : html`<${Totals} root=${root} />`}</footer>`;

  let detail = html`<${Empty} name="keys" title="Select a key" text="Its value and history appear here. Press / to go to a key or to search." />`;
  if (key) detail = html`<${KeyPane} key=${key} name=${key} at=${at} params=${params} />`;
  else if (prefix) detail = html`<${PrefixPane} key=${prefix} prefix=${prefix} at=${at} onCreate=${create} />`;

  return html`
    <div class=${classes('keys', key && 'has-key', prefix && 'has-prefix')}>
      <section class="browser" aria-label="Key browser">
        <header>
          <${PrefixField} label="Filter by prefix" value=${root} onChange=${(/** @type {string} */ value) => change({ root: value })} />
          ${create && html`<${IconButton} name="plus" label="New key" onClick=${create} />`}
          ${create && html`<${IconButton} name="upload" label="Import keys" onClick=${() => setDialog('import')} />`}
        </header>
        ${browser}
      </section>
      <section class="detail" aria-label="Selection">
        <a class="back more" href=${linkWith({ key: '', prefix: '', version: '', pane: '' })}>${icon('left')}All keys</a>
        ${detail}
      </section>
      ${dialog === 'new' && html`<${NewKeyDialog} prefix=${key ? parentOf(key) : (prefix ?? root)} onClose=${close} />`}
      ${dialog === 'import' && html`<${ImportDialog} onClose=${close} />`}
      ${dialog === 'time' && html`<${AsOfDialog} at=${at} onClose=${close} />`}
    </div>`;
}
