// The Changes view: who changed what, newest first.
import { useLayoutEffect, useState } from 'preact/hooks';
import { change, linkWith, revisionIn } from '../core/address.js';
import { fromBase64 } from '../core/bytes.js';
import { big, clock, count, num, plural, size } from '../core/format.js';
import { useLoad } from '../core/loading.js';
import { mayWriteAnything, useSession } from '../core/session.js';
import { command } from '../core/shell.js';
import { Command, facts, moreLink, PrefixField, tag } from '../parts/controls.js';
import { Dialog } from '../parts/dialog.js';
import { html } from '../parts/html.js';
import { icon } from '../parts/icon.js';
import { Card, Heading, table } from '../parts/layout.js';
import { writerName } from '../parts/names.js';
import { Empty, whenLoaded } from '../parts/states.js';
import { keyLink, keyText } from '../parts/text.js';
import { advanceFeed, readChanges } from './change-feed.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */

const PAGE = 100;
const MOST_ROWS = 1000;

/** @param {Api.RevisionChanges} row */
const timeOf = ({ origin }) => (origin?.time_millis ? clock(origin.time_millis) : '–');

/** @param {Api.RevisionChanges} row */
function changedKeys({ revision, keys = [], puts, deletes }) {
  const unlisted = num(puts) + num(deletes) - keys.length;
  const line = (/** @type {Api.KeyChange} */ { key, deleted, version, value_bytes }) => html`
    <li class="row">
      ${deleted ? tag('Deleted', 'bad') : version === '1' ? tag('Created', 'good') : tag('Changed')}
      <span class="clip">${keyLink(fromBase64(key), { version: revision, against: 'previous' })}</span>
      <span class="n dim small push optional">${!deleted && size(value_bytes)}</span>
    </li>`;
  return html`<ul class="changed">${keys.map(line)}${unlisted > 0 && html`<li class="dim small">and ${plural(unlisted, 'more key')}</li>`}</ul>`;
}

/** @param {{revision: string, prefix: Bytes}} props */
function UndoDialog({ revision, prefix }) {
  const request = { min_revision: revision, max_revision: revision, keys_per_revision: 10 };
  const loaded = useLoad((signal) => readChanges(request, 1, signal), [revision], 0);
  const render = (/** @type {import('./change-feed.js').Feed} */ { rows: [row] }) =>
    row
      ? html`${facts([
          ['Time', timeOf(row)],
          ['Client', writerName(row.origin)],
          ['Puts', count(row.puts)],
          ['Deletes', count(row.deletes)],
        ])}${changedKeys(row)}`
      : html`<p class="dim">This revision is compacted, or changed no key that you can read.</p>`;
  // In a pattern, an asterisk would match other prefixes too.
  const wholePrefix = prefix.endsWith('/') && !prefix.includes('*');
  return html`
    <${Dialog} title="Undo revision ${count(revision)}" onClose=${() => change({ undo: '' })}>
      ${whenLoaded(loaded, render, 2)}
      <div class="labelled"><span>Undo this revision</span><${Command} line=${command('undo', [revision])} /></div>
      ${
        wholePrefix &&
        html`
        <div class="labelled">
          <span>Undo this and all later changes below ${keyText(prefix)}</span>
          <${Command} line=${command('undo', [prefix], [`--to=${big(revision) - 1n}`])} />
        </div>`
      }
      <p class="dim">The command prints its plan and asks before it writes. To restore one key here, open the key and choose a version.</p>
    <//>`;
}

/** @param {{prefix: Bytes, live: boolean}} props */
function Feed({ prefix, live }) {
  const session = useSession();
  const [wanted, setWanted] = useState(PAGE);
  const loaded = useLoad(
    (signal, /** @type {import('./change-feed.js').Feed | undefined} */ previous) =>
      advanceFeed({ prefix, wanted, live }, previous, signal),
    [],
  );
  // Also cancels a load that is in progress, which would add rows after a pause.
  useLayoutEffect(loaded.reload, [wanted, live]);

  /** @param {import('./change-feed.js').Feed} feed */
  function end({ rows, next, compacted }) {
    if (compacted)
      return html`<span class="row">Older revisions are compacted.${session.root && moreLink('#backups', 'Look in backups')}</span>`;
    if (!next) return 'There are no older changes.';
    if (rows.length < wanted) return `Searching older revisions, now at ${count(next)}…`;
    if (wanted >= MOST_ROWS) return `The list is limited to ${count(MOST_ROWS)} revisions. Use a longer prefix, or keelson log.`;
    return html`<button type="button" class="compact" onClick=${() => setWanted(Math.min(MOST_ROWS, wanted + 3 * PAGE))}>Show older changes</button>`;
  }
  const undo = (/** @type {Api.RevisionChanges} */ { revision }) =>
    html`<a class="button compact plain" href=${linkWith({ undo: revision })}>${mayWriteAnything(session) ? 'Undo…' : 'Details'}</a>`;
  const render = (/** @type {import('./change-feed.js').Feed} */ feed) => html`
    ${
      feed.rows.length === 0
        ? html`<${Empty} name="changes" title="No changes found" text="New changes appear here as they happen." />`
        : table(
            feed.rows,
            [
              ['Time', timeOf, 'time'],
              ['Revision', (row) => count(row.revision), 'n key dim optional'],
              ['Keys', changedKeys, 'wide'],
              ['Client', (row) => writerName(row.origin), 'optional'],
              [html`<span class="unseen">Actions</span>`, undo],
            ],
            { id: (row) => row.revision },
          )
    }
    <footer>${end(feed)}</footer>`;
  const state = live ? tag('Live', 'good') : tag('Paused', 'warn');
  return html`<${Card} title="Revisions" note=${loaded.data && `up to ${count(loaded.data.newest)}`} action=${state}>${whenLoaded(loaded, render, 10)}<//>`;
}

/** @param {{params: import('../core/address.js').Params}} props */
export function Changes({ params }) {
  const [live, setLive] = useState(true);
  const prefix = params.prefix ?? '';
  const undo = revisionIn(params.undo);
  return html`
    <div class="page changes">
      <${Heading} title="Changes" note="Who changed what, newest first">
        <${PrefixField} label="Filter by prefix" value=${prefix} onChange=${(/** @type {string} */ value) => change({ prefix: value })} />
        <button type="button" onClick=${() => setLive(!live)}>${icon(live ? 'pause' : 'play')}${live ? 'Pause' : 'Resume'}</button>
      <//>
      <${Feed} key=${prefix} prefix=${prefix} live=${live} />
      ${undo && html`<${UndoDialog} revision=${undo} prefix=${prefix} />`}
    </div>`;
}
