// The Changes view: who changed what, newest first.
import { useLayoutEffect, useState } from 'preact/hooks';
import { change, linkWith, revisionIn } from '../core/address.js';
import { fromBase64, isUtf8 } from '../core/bytes.js';
import { big, clock, count, num, plural, size } from '../core/format.js';
import { useLoad } from '../core/loading.js';
import { mayUndoPrefix, mayWrite, mayWriteAnything, undoPrefixOf, useSession } from '../core/session.js';
import { Command } from '../parts/command.js';
import { facts, moreLink, PrefixField, tag } from '../parts/controls.js';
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
const LISTED_KEYS = 10;
const EXAMINED_KEYS = 1000;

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

/** Whether `undo --to` reads the bytes as they are. An asterisk would match other keys too. @param {Bytes} pattern */
const isLiteral = (pattern) => isUtf8(pattern) && !pattern.includes('*');

/** @param {import('../parts/html.js').Children} label @param {Bytes} operand @param {Bytes[]} [flags] */
const undoCommand = (label, operand, flags) =>
  html`<div class="labelled"><span>${label}</span><${Command} name="undo" operands=${[operand]} flags=${flags} /></div>`;

/** Undoing a whole revision reads all keys, so other users get a command for each part that they may change. @param {Api.Rights} session @param {Api.RevisionChanges} row */
function revisionCommands(session, { revision, keys = [] }) {
  if (mayUndoPrefix(session, '')) return undoCommand('Undo this revision', revision);
  const writable = keys.map(({ key }) => fromBase64(key)).filter((key) => mayWrite(session, key));
  const prefixes = new Set(writable.flatMap((key) => undoPrefixOf(session, key) ?? []));
  const single = writable.filter((key) => undoPrefixOf(session, key) === undefined && isLiteral(key) && !key.endsWith('/'));
  const onlyThis = [`--to=${big(revision) - 1n}`, `--keep-after=${revision}`, '--prune'];
  return [
    ...[...prefixes].map((prefix) => undoCommand(html`Undo this revision below ${keyText(prefix)}`, revision, [`--prefix=${prefix}`])),
    ...single.map((key) => undoCommand(html`Undo this revision for ${keyText(key)}`, key, onlyThis)),
  ].slice(0, LISTED_KEYS);
}

/** @param {{revision: string, prefix: Bytes}} props */
function UndoDialog({ revision, prefix }) {
  const session = useSession();
  const request = { min_revision: revision, max_revision: revision, keys_per_revision: session.root ? LISTED_KEYS : EXAMINED_KEYS };
  const loaded = useLoad((signal) => readChanges(request, 1, signal), [revision], 0);
  const later =
    prefix.endsWith('/') &&
    isLiteral(prefix) &&
    mayUndoPrefix(session, prefix) &&
    undoCommand(html`Undo this and all later changes below ${keyText(prefix)}`, prefix, [`--to=${big(revision) - 1n}`, '--prune']);
  const render = (/** @type {import('./change-feed.js').Feed} */ { rows: [row] }) => html`
    ${
      row
        ? html`${facts([
            ['Time', timeOf(row)],
            ['Client', writerName(row.origin)],
            ['Puts', count(row.puts)],
            ['Deletes', count(row.deletes)],
          ])}${changedKeys({ ...row, keys: row.keys?.slice(0, LISTED_KEYS) })}`
        : html`<p class="dim">This revision is compacted, or changed no key that you can read.</p>`
    }
    ${revisionCommands(session, row ?? { revision })}
    ${later}`;
  return html`
    <${Dialog} title="Undo revision ${count(revision)}" onClose=${() => change({ undo: '' })}>
      ${whenLoaded(loaded, render, 2)}
      ${mayWriteAnything(session) && html`<p class="dim">The command prints its plan and asks before it writes. To restore one key here, open the key and choose a version.</p>`}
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
