// Search results. The search continues until it is complete, is stopped, or has filled the list.

import { useState } from 'preact/hooks';
import { change } from '../core/address.js';
import { fromBase64, toBase64 } from '../core/bytes.js';
import { count, num, plural } from '../core/format.js';
import { search } from '../core/inspect.js';
import { useLoad } from '../core/loading.js';
import { IconButton } from '../parts/controls.js';
import { html } from '../parts/html.js';
import { Empty, Failed } from '../parts/states.js';
import { keyText } from '../parts/text.js';
import { RecentDeletes } from '../views/recent-deletes.js';
import { selection } from './selection.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {{hits: Api.Hit[], keys: number, values: number, masked: number, cursor?: string, done?: boolean}} Progress */
/** @typedef {{root: Bytes, text: Bytes, selected?: Bytes}} Props */

const PAGE = 200;

/** @type {Progress} */
const START = { hits: [], keys: 0, values: 0, masked: 0 };

/** @param {Bytes} bytes @param {number} start @param {number} length */
const marked = (bytes, start, length) =>
  start < 0
    ? keyText(bytes)
    : html`${keyText(bytes.slice(0, start))}<mark>${keyText(bytes.slice(start, start + length))}</mark>${keyText(bytes.slice(start + length))}`;

/** @param {Api.Hit} hit @param {Props} props */
function result(hit, { text, selected }) {
  const key = fromBase64(hit.key);
  const offset = hit.excerpt_offset ?? 0;
  const from = Math.max(0, offset - 16);
  // Protobuf's field headers and line breaks would crowd out the text.
  const excerpt = fromBase64(hit.excerpt)
    .slice(from)
    .replace(/[^ -\xff]/g, ' ');
  return html`
    <li>
      <a href=${selection({ key })} aria-current=${key === selected}>
        <p>${marked(key, hit.in_value ? -1 : key.toLowerCase().indexOf(text.toLowerCase()), text.length)}</p>
        ${hit.in_value && html`<p class="clip dim">${marked(excerpt, offset - from, text.length)}</p>`}
      </a>
    </li>`;
}

/** @param {Bytes} root @param {Progress} progress */
const noMatches = (root, { masked }) =>
  `No existing key or stored value that you can read${root ? ' below this prefix' : ''} contains this text.${masked ? ' Masked values were not searched.' : ''}`;

/** @param {Props} props */
function Search(props) {
  const { root, text } = props;
  const [progress, setProgress] = useState(START);
  const [wanted, setWanted] = useState(PAGE);
  const { hits, done } = progress;
  const running = !done && hits.length < wanted;
  const step = async (/** @type {AbortSignal} */ signal) => {
    if (!running) return null;
    const page = await search({ prefix: toBase64(root), text: toBase64(text), cursor: progress.cursor }, signal);
    setProgress({
      hits: [...hits, ...(page.hits ?? [])],
      keys: progress.keys + num(page.keys_examined),
      values: progress.values + num(page.values_examined),
      masked: progress.masked + num(page.values_masked),
      cursor: page.cursor,
      done: !page.cursor,
    });
    return null;
  };
  const { error, reload } = useLoad(step, [progress, running], 0);
  const state = done ? '' : running && !error ? ' so far' : ', incomplete';
  return html`
    <div class="options">
      <span class="clip">Search for <b>${keyText(text)}</b></span>
      <${IconButton} name="close" label="Close search" class="plain" onClick=${() => change({ search: '' })} />
    </div>
    <div class="columns progress">
      <span role="status">${plural(hits.length, 'match', 'matches')}${state}</span>
      ${
        !done &&
        !error &&
        html`
        <button type="button" class="compact" onClick=${() => setWanted(running ? 0 : hits.length + PAGE)}>${running ? 'Stop' : 'Continue'}</button>`
      }
    </div>
    <div class="listing">
      ${error && html`<${Failed} error=${error} retry=${reload} />`}
      <${RecentDeletes} prefix=${root} text=${text} />
      ${done && hits.length === 0 && html`<${Empty} name="search" title="No matches" text=${noMatches(root, progress)} />`}
      <ul class="hits">${hits.map((hit) => result(hit, props))}</ul>
    </div>
    <footer>Searched ${plural(progress.keys, 'key')}, ${plural(progress.values, 'value')}${progress.masked > 0 && ` · skipped ${count(progress.masked)} masked`}</footer>`;
}

/** @param {Props} props */
export const SearchResults = (props) => html`<${Search} key=${JSON.stringify([props.root, props.text])} ...${props} />`;
