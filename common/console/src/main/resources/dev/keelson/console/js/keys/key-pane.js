// The selected key: its facts, value and history.

import { useMemo, useState } from 'preact/hooks';
import { change, link, revisionIn } from '../core/address.js';
import { toBase64 } from '../core/bytes.js';
import { ago, count, leaseId, plural, rev, size } from '../core/format.js';
import { versions, watchers } from '../core/inspect.js';
import { useKept, useLoad } from '../core/loading.js';
import { mayWrite, useSession } from '../core/session.js';
import { Choice, facts, IconButton, tag } from '../parts/controls.js';
import { classes, html } from '../parts/html.js';
import { icon } from '../parts/icon.js';
import { writerName } from '../parts/names.js';
import { Empty, whenLoaded } from '../parts/states.js';
import { keyText, safe } from '../parts/text.js';
import { UndoButton } from '../views/recent-deletes.js';
import { useDraft } from './drafts.js';
import { Editor } from './editor.js';
import { History } from './history.js';
import { DeleteKeyDialog, RestoreDialog } from './key-dialogs.js';
import { Title } from './title.js';
import { ValuePane } from './value-pane.js';
import { loadShown, objectKind, valueReader } from './values.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {{name: Bytes, at?: string, params: import('../core/address.js').Params}} Props */
/** @typedef {{list: Api.Version[], more: boolean, compacted: boolean}} Versions */

const PAGE = 50;
const PANES = [
  ['', 'Value'],
  ['history', 'History'],
];

/** @param {Props} props @param {number} wanted @param {AbortSignal} signal @returns {Promise<Versions>} */
async function loadVersions({ name, at }, wanted, signal) {
  /** @type {Api.Version[]} */
  const list = [];
  /** @type {Api.Versions | undefined} */
  let page;
  do {
    page = await versions({ key: toBase64(name), max_revision: at, cursor: page?.cursor }, signal);
    list.push(...(page.versions ?? []));
  } while (page.cursor && list.length < wanted);
  return { list, more: Boolean(page.cursor), compacted: !page.cursor && list.at(-1)?.version !== '1' };
}

/** @param {{name: Bytes}} props */
function WatcherCount({ name }) {
  const { data } = useLoad((signal) => watchers({ key: toBase64(name), limit: 1 }, signal), [name], 10_000);
  if (!data) return '–';
  return data.total ? html`<a href=${link('clients', { key: name })}>${plural(data.total, 'watcher')}</a>` : 'Nobody';
}

/** @param {Bytes} name @param {Api.Version} version @param {boolean | undefined} root */
function keyFacts(name, { deleted, origin, revision, version, value_bytes, lease }, root) {
  return facts([
    [deleted ? 'Deleted' : 'Changed', origin?.time_millis ? ago(origin.time_millis) : 'Unknown'],
    deleted && ['Deleted by', writerName(origin)],
    ['Revision', rev(revision)],
    !deleted && ['Version', count(version)],
    !deleted && ['Size', size(value_bytes)],
    !deleted && ['Lease', lease ? html`<a class="key" href=${link('leases', { id: leaseId(lease) })}>${leaseId(lease)}</a>` : 'None'],
    root && ['Watched by', html`<${WatcherCount} name=${name} />`],
  ]);
}

/** @param {Props & {history: Versions, current: Api.Version, showMore: () => void}} props */
function Key({ name, at, params, history, current, showMore }) {
  const session = useSession();
  const [reveal, setReveal] = useState(false);
  const [dialog, setDialog] = useState(/** @type {{restore?: Api.Version, remove?: Api.Version}} */ ({}));
  const read = useMemo(() => valueReader(name), [name]);
  const selected = revisionIn(params.version);
  const rendering = ['JSON', 'YAML', 'HEX'].find((each) => each === params.as) ?? 'AUTO';
  const wanted = { current: current.revision, selected, previous: params.against === 'previous', rendering, reveal };
  const shown = useKept(useLoad((signal) => loadShown(name, wanted, read, signal), Object.values(wanted), 0));
  const draft = useDraft(name);
  const writable = mayWrite(session, name);
  const kind = objectKind(shown.data?.content);
  const close = () => setDialog({});
  // Kept after the undo, whose dialog then shows the outcome.
  const deletion = history.list.slice(0, 2).find((version) => version.deleted)?.revision;

  const tags = html`${kind && tag(safe(kind))}${current.deleted && tag('Deleted', 'bad')}${at && tag(`As of revision ${rev(at)}`, 'warn')}`;
  const actions = html`
    ${writable && !at && deletion && html`<${UndoButton} revision=${deletion} prefix=${name} hidden=${!current.deleted} />`}
    <a class="button" href=${link('changes', { prefix: name })}>${icon('eye')}Watch</a>
    ${writable && !at && !current.deleted && html`<${IconButton} name="trash" label="Delete key" disabled=${session.no_leader} onClick=${() => setDialog({ remove: current })} />`}`;
  const restore = writable && !session.no_leader ? (/** @type {Api.Version} */ version) => setDialog({ restore: version }) : undefined;
  return html`
    <${Title} name=${name} tags=${tags} actions=${actions}>
      ${keyFacts(name, current, session.root)}
      <div class="panes"><${Choice} label="Pane" options=${PANES} value=${params.pane ?? ''} onChange=${(/** @type {string} */ pane) => change({ pane })} /></div>
    <//>
    <div class=${classes('split', params.pane === 'history' && 'on-history')}>
      ${
        draft
          ? html`<${Editor} name=${name} draft=${draft} />`
          : html`<${ValuePane} name=${name} shown=${shown} wanted=${wanted} onReveal=${setReveal} editable=${writable && !at && !current.deleted} />`
      }
      <${History} history=${history} selected=${selected} past=${Boolean(at)} read=${read} onRestore=${restore} showMore=${showMore} />
    </div>
    ${dialog.restore && html`<${RestoreDialog} name=${name} version=${dialog.restore} onClose=${close} />`}
    ${dialog.remove && html`<${DeleteKeyDialog} name=${name} version=${dialog.remove} content=${shown.data?.content} onClose=${close} />`}`;
}

/** @param {Props} props */
export function KeyPane(props) {
  const { name, at } = props;
  const [wanted, setWanted] = useState(PAGE);
  const draft = useDraft(name);
  const loaded = useKept(useLoad((signal) => loadVersions(props, wanted, signal), [name, at, wanted]));
  return whenLoaded(loaded, (history) => {
    const [current] = history.list;
    if (current) return html`<${Key} ...${props} history=${history} current=${current} showMore=${() => setWanted(wanted + PAGE)} />`;
    if (draft) return html`<${Editor} name=${name} draft=${draft} />`;
    return html`<${Empty} name="search" title="Key not found" text=${html`${keyText(name)} does not exist${at && ` at revision ${rev(at)}`}, and the store has no history of it.`} />`;
  });
}
