// The Changes view: who changed what, newest first.
import { useLayoutEffect, useState } from 'preact/hooks';
import { change, linkWith, revisionIn } from '../core/address.js';
import { fromText, toBase64, toText } from '../core/bytes.js';
import { count, rev } from '../core/format.js';
import { useLoad } from '../core/loading.js';
import { mayWriteAnything, useSession } from '../core/session.js';
import { Choice, moreLink, PrefixField, tag } from '../parts/controls.js';
import { html } from '../parts/html.js';
import { icon } from '../parts/icon.js';
import { Card, Heading, table } from '../parts/layout.js';
import { parseClient, selectorText, writerName } from '../parts/names.js';
import { Empty, whenLoaded } from '../parts/states.js';
import { advanceFeed } from './change-feed.js';
import { changedKeys, timeOf } from './change-rows.js';
import { UndoDialog } from './undo-dialog.js';

const PAGE = 100;
const MOST_ROWS = 1000;
const KINDS = [
  ['', 'All'],
  ['CREATE', 'Created'],
  ['UPDATE', 'Changed'],
  ['DELETE', 'Deleted'],
];

/** Leads to the other changes of the client. @param {Api.RevisionChanges} row */
const writerLink = ({ origin }) =>
  origin?.address
    ? html`<a href=${linkWith({ client: fromText(selectorText({ name: origin.user, address: origin.address })) })}>${writerName(origin)}</a>`
    : writerName(origin);

/** @param {{filter: object, paused: boolean}} props */
function Feed({ filter, paused }) {
  // A new row would move another revision's Undo under the pointer.
  const [pointed, setPointed] = useState(false);
  const live = !paused && !pointed;
  const session = useSession();
  const [wanted, setWanted] = useState(PAGE);
  const loaded = useLoad(
    (signal, /** @type {import('./change-feed.js').Feed | undefined} */ previous) =>
      advanceFeed({ filter, wanted, live }, previous, signal),
    [],
  );
  // Also cancels a load that is in progress, which would add rows after a pause.
  useLayoutEffect(loaded.reload, [wanted, live]);

  /** @param {import('./change-feed.js').Feed} feed */
  function end({ rows, next, compacted }) {
    if (compacted)
      return html`<span class="row">Older revisions are compacted.${session.root && moreLink('#backups', 'Look in backups')}</span>`;
    if (!next) return 'There are no older changes.';
    if (rows.length < wanted) return `Searching older revisions, now at ${rev(next)}…`;
    if (wanted >= MOST_ROWS) return `The list is limited to ${count(MOST_ROWS)} revisions. Use a longer prefix, or keelson log.`;
    return html`<button type="button" class="compact" onClick=${() => setWanted(Math.min(MOST_ROWS, wanted + 3 * PAGE))}>Show older changes</button>`;
  }
  const undo = (/** @type {Api.RevisionChanges} */ { revision }) =>
    html`<a class="button compact plain" href=${linkWith({ undo: revision })}>${mayWriteAnything(session) ? 'Undo…' : 'Details'}</a>`;
  const render = (/** @type {import('./change-feed.js').Feed} */ feed) => html`
    ${
      feed.rows.length === 0
        ? html`<${Empty} name="changes" title="No changes found" text="New changes appear here as they happen." />`
        : html`<div onPointerMove=${(/** @type {PointerEvent} */ event) => setPointed(event.pointerType !== 'touch')} onPointerLeave=${() => setPointed(false)}>${table(
            feed.rows,
            [
              ['Time', timeOf, 'time'],
              ['Revision', (row) => row.revision, 'n key dim optional'],
              ['Keys', (row) => html`${changedKeys(row)}<p class="narrow small clip">${writerLink(row)}</p>`, 'wide'],
              ['Client', writerLink, 'optional'],
              [html`<span class="unseen">Actions</span>`, undo],
            ],
            { id: (row) => row.revision },
          )}</div>`
    }
    <footer>${end(feed)}</footer>`;
  const state = live ? tag('Live', 'good') : tag(paused ? 'Paused' : 'Held under the pointer', 'warn');
  return html`<${Card} title="Revisions" note=${loaded.data && `up to ${rev(loaded.data.newest)}`} action=${state}>${whenLoaded(loaded, render, 10)}<//>`;
}

/** @param {{params: import('../core/address.js').Params}} props */
export function Changes({ params }) {
  const [live, setLive] = useState(true);
  const prefix = params.prefix ?? '';
  const undo = revisionIn(params.undo);
  const kind = KINDS.find(([name]) => name === params.kind)?.[0] ?? '';
  const filter = {
    prefix: toBase64(prefix),
    kinds: kind ? [kind] : [],
    client: params.client ? parseClient(toText(params.client)) : undefined,
  };
  return html`
    <div class="page changes">
      <${Heading} title="Changes" note="Who changed what, newest first">
        <${PrefixField} label="Filter by prefix" value=${prefix} onChange=${(/** @type {string} */ value) => change({ prefix: value })} />
        <${PrefixField} label="Filter by client" value=${params.client ?? ''} onChange=${(/** @type {string} */ value) => change({ client: value })} />
        <${Choice} label="Kind of change" options=${KINDS} value=${kind} onChange=${(/** @type {string} */ value) => change({ kind: value })} />
        <button type="button" onClick=${() => setLive(!live)}>${icon(live ? 'pause' : 'play')}${live ? 'Pause' : 'Resume'}</button>
      <//>
      <${Feed} key=${JSON.stringify(filter)} filter=${filter} paused=${!live} />
      ${undo && html`<${UndoDialog} key=${undo} revision=${undo} prefix=${prefix} onClose=${() => change({ undo: '' })} />`}
    </div>`;
}
