// The key tree. Each open prefix loads its own level.
import { useEffect, useRef, useState } from 'preact/hooks';
import { go } from '../core/address.js';
import { escaped, fromBase64, toBase64 } from '../core/bytes.js';
import { count, size } from '../core/format.js';
import { disconnectedSince } from '../core/gateway.js';
import { children, usage } from '../core/inspect.js';
import { useKept, useLoad } from '../core/loading.js';
import { Command } from '../parts/command.js';
import { tag } from '../parts/controls.js';
import { classes, html } from '../parts/html.js';
import { icon } from '../parts/icon.js';
import { Empty, Failed, skeleton } from '../parts/states.js';
import { keyText, safe } from '../parts/text.js';
import { countedAgo } from '../views/space-table.js';
import { selection } from './selection.js';
import { treeKeyboard } from './tree-keyboard.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {{root: Bytes, at?: string, deleted: boolean, selectedKey?: Bytes, selectedPrefix?: Bytes, onCreate?: () => void}} Options */

const PAGE = 200;
const REFRESH_MILLIS = 10_000;

// To reach the selection, a level loads up to this many rows.
const MOST_ROWS = 5000;

/** Whether a key belongs to a level, but after its loaded rows. @param {Bytes} key @param {Bytes} prefix @param {Api.Child[]} rows */
function isBelow(key, prefix, rows) {
  const last = fromBase64(rows.at(-1)?.key);
  return key.startsWith(prefix) && key > last && !(rows.at(-1)?.is_prefix && key.startsWith(last));
}

/** @param {Bytes} prefix @param {Options} options @param {number} wanted @param {AbortSignal} signal */
async function loadLevel(prefix, { at, deleted, selectedKey, selectedPrefix }, wanted, signal) {
  const target = selectedKey ?? selectedPrefix ?? '';
  /** @type {Api.Child[]} */
  const rows = [];
  let cursor;
  do {
    const page = await children({ prefix: toBase64(prefix), revision: at, with_deleted: deleted, with_counts: true, cursor }, signal);
    rows.push(...(page.children ?? []));
    cursor = page.cursor;
  } while (cursor && (rows.length < wanted || (rows.length < MOST_ROWS && isBelow(target, prefix, rows))));
  return { rows, more: Boolean(cursor) };
}

/** Sizes are those of the values, as in `keelson tree`. The usage scan has the keys that are too many to count. @param {Api.Child} child @param {Api.Usage | undefined} scan */
function figures(child, scan) {
  if (child.deleted) return html`<span class="n both">${tag('Deleted', 'bad')}</span>`;
  if (!child.is_prefix) return html`<span class="n both">${size(child.version?.value_bytes)}</span>`;
  const scanned = scan?.children?.find((space) => space.prefix === child.key);
  const keys = child.at_least ? (scanned ? `≈${count(scanned.keys)}` : `${count(child.keys)}+`) : count(child.keys);
  const age = scan && countedAgo(scan);
  return html`<span class="n" title=${child.at_least && age}>${keys}</span><span class="n">${size(child.value_bytes)}${child.at_least && '+'}</span>`;
}

/** @param {number} depth */
const place = (depth) => ({ role: 'treeitem', tabindex: -1, 'aria-level': depth + 1, style: { '--depth': depth } });

/** @param {{child: Api.Child, base: Bytes, depth: number, only: boolean, options: Options, scan?: Api.Usage}} props */
function Node({ child, base, depth, only, options, scan }) {
  const key = fromBase64(child.key);
  const target = options.selectedKey ?? options.selectedPrefix ?? '';
  const selected = key === (child.is_prefix ? options.selectedPrefix : options.selectedKey);
  const onPath = Boolean(child.is_prefix) && target.startsWith(key);
  const [open, setOpen] = useState(onPath || (only && depth < 2 && Boolean(child.is_prefix)));
  const row = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => {
    if (onPath && !selected) setOpen(true);
    if (selected) row.current?.scrollIntoView({ block: 'nearest' });
  }, [target, selected]);

  /** @param {Event} event */
  function toggle(event) {
    event.stopPropagation();
    setOpen(!open);
  }
  function select() {
    if (child.is_prefix) setOpen(!(open && selected));
    go(selection(child.is_prefix ? { prefix: key } : { key }));
  }
  return html`
    <div ref=${row} ...${place(depth)} class=${classes('node', child.deleted && 'gone')} aria-selected=${selected} aria-expanded=${child.is_prefix && open} onClick=${select}>
      ${child.is_prefix ? html`<span class="twist" onClick=${toggle}>${icon(open ? 'down' : 'right')}</span>` : icon('file')}
      <span class="clip" title=${escaped(key.slice(0, 1024))}>${keyText(key.slice(base.length) || key)}</span>
      ${figures(child, scan)}
    </div>
    ${open && html`<${Level} prefix=${key} base=${key} depth=${depth + 1} options=${options} />`}`;
}

/** @param {Bytes} prefix @param {Options} options */
function useLevel(prefix, options) {
  const [wanted, setWanted] = useState(PAGE);
  const { at, deleted } = options;
  const loaded = useKept(
    useLoad((signal) => loadLevel(prefix, options, wanted, signal), [prefix, at, deleted, wanted], at ? 0 : REFRESH_MILLIS),
  );
  const hasPrefixes = !at && Boolean(loaded.data?.rows.some((child) => child.is_prefix));
  const scan = useLoad(
    async (signal) => (hasPrefixes ? usage(prefix, { limit: 1000 }, signal) : undefined),
    [prefix, hasPrefixes],
    REFRESH_MILLIS,
  );
  const target = options.selectedKey ?? options.selectedPrefix ?? '';
  useEffect(() => {
    if (loaded.data?.more && isBelow(target, prefix, loaded.data.rows)) loaded.reload();
  }, [target]);
  const error = loaded.data && disconnectedSince.get() ? undefined : loaded.error;
  return { ...loaded, error, scan: scan.data, showMore: () => setWanted(wanted + PAGE) };
}

/** @param {ReturnType<typeof useLevel>} level @param {Bytes} base @param {number} depth @param {Options} options */
function rowsOf({ data, error, reload, scan, showMore }, base, depth, options) {
  if (error)
    return html`<div ...${place(depth)} class="node note bad" onClick=${reload}>${icon('warn')}<span class="clip">Retry: ${safe(error.message)}</span></div>`;
  if (!data) return html`<div ...${place(depth)} class="node note pending"><span /><span>Loading…</span></div>`;
  const nodes = data.rows.map((child) =>
    // A leading slash is not a level of its own.
    child.is_prefix && fromBase64(child.key) === '/'
      ? html`<${Level} key="/" prefix="/" base="" depth=${depth} options=${options} />`
      : html`<${Node} key=${`${child.key} ${child.is_prefix}`} child=${child} base=${base} depth=${depth} only=${data.rows.length === 1} options=${options} scan=${scan} />`,
  );
  return html`${nodes}${data.more && html`<div ...${place(depth)} class="node note accent" onClick=${showMore}>${icon('plus')}<span>Show more</span></div>`}`;
}

/** @param {{prefix: Bytes, base: Bytes, depth: number, options: Options}} props */
function Level({ prefix, base, depth, options }) {
  return rowsOf(useLevel(prefix, options), base, depth, options);
}

/** @param {Options} options */
function Root(options) {
  const { root, onCreate } = options;
  const level = useLevel(root, options);
  if (level.error) return html`<${Failed} error=${level.error} retry=${level.reload} />`;
  if (!level.data) return skeleton(8);
  if (level.data.rows.length === 0) {
    return html`
      <${Empty} name="keys" title=${root ? 'No keys with this prefix' : 'No keys yet'} text=${onCreate ? 'Create a key here, or with this command.' : 'There are no keys that you can read.'}>
        ${
          onCreate &&
          html`
          <${Command} name="put" operands=${[`${root}greeting`, 'hello']} />
          <button type="button" class="primary" onClick=${onCreate}>New key</button>`
        }
      <//>`;
  }
  return html`
    <div class="tree" role="tree" aria-label="Keys" tabindex="0" ...${treeKeyboard}>
      ${rowsOf(level, root.slice(0, root.lastIndexOf('/') + 1), 0, options)}
    </div>`;
}

/** @param {Options} options */
export const Tree = (options) => html`
  <div class="columns" aria-hidden="true"><span>Name</span><span class="n">Keys</span><span class="n">Values</span></div>
  <div class="listing"><${Root} key=${options.root} ...${options} /></div>`;
