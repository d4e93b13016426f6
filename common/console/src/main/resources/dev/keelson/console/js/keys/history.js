// The versions of a key, newest first, with who wrote each and what changed.
import { linkWith } from '../core/address.js';
import { count, num, plural, rev } from '../core/format.js';
import { useKept, useLoad } from '../core/loading.js';
import { useSession } from '../core/session.js';
import { moreLink } from '../parts/controls.js';
import { classes, html } from '../parts/html.js';
import { icon } from '../parts/icon.js';
import { writerName } from '../parts/names.js';
import { difference, summarize } from './lines.js';
import { versionName } from './value-pane.js';

// A summary needs two values, so only recent, small versions get one.
const SUMMARIZED_VERSIONS = 8;
const SUMMARIZED_BYTES = 64 << 10;

/** @param {Api.Version[]} list @param {import('./values.js').Reader} read @param {AbortSignal} signal */
async function loadSummaries(list, read, signal) {
  /** @type {Map<string, string>} */
  const summaries = new Map();
  for (const [index, version] of list.slice(0, SUMMARIZED_VERSIONS).entries()) {
    const older = list[index + 1];
    if (!older || [version, older].some((each) => each.deleted || num(each.value_bytes) > SUMMARIZED_BYTES)) continue;
    const [before, after] = [await read(older, 'AUTO', false, signal), await read(version, 'AUTO', false, signal)];
    const same = after?.masked || after?.format === 'encrypted' ? 'Wrote hidden data' : 'No visible change';
    summaries.set(version.revision, summarize(difference(before?.text, after?.text)) || same);
  }
  return summaries;
}

/**
 * @param {object} props
 * @param {import('./key-pane.js').Versions} props.history
 * @param {string} [props.selected]
 * @param {boolean} props.past whether the first version may not be the current one
 * @param {import('./values.js').Reader} props.read
 * @param {(version: Api.Version) => void} [props.onRestore]
 * @param {() => void} props.showMore
 */
export function History({ history: { list, more, compacted }, selected, past, read, onRestore, showMore }) {
  const { root } = useSession();
  const summaries = useKept(useLoad((signal) => loadSummaries(list, read, signal), [list[0]?.revision], 0)).data;
  const total = num(list[0]?.version);
  // Without a selection, the version whose value is shown can be restored.
  const restorable = selected ?? (list[0]?.deleted ? list[1] : list[0])?.revision;

  /** @param {Api.Version} version @param {number} index */
  function entry(version, index) {
    const { revision, deleted } = version;
    const chosen = revision === selected;
    const current = index === 0 && !past;
    const what = deleted
      ? 'Deleted'
      : version.version === '1'
        ? 'Created'
        : (summaries?.get(revision) ?? `Version ${count(version.version)}`);
    return html`
      <li key=${revision} class=${classes(current && 'now', chosen && 'on', deleted && 'removal')}>
        <a href=${linkWith({ version: chosen ? '' : revision, pane: '' })} aria-current=${chosen}>
          <span class="when"><b>${versionName(version)}</b><span class="key dim">${rev(revision)}</span></span>
          <p>${what}</p>
          <p class="dim clip">${writerName(version.origin)}</p>
        </a>
        ${
          revision === restorable &&
          onRestore &&
          !deleted &&
          !current &&
          html`
          <button type="button" class="compact" onClick=${() => onRestore(version)}>${icon('changes')}Restore this version…</button>`
        }
      </li>`;
  }
  return html`
    <section class="history" aria-label="History">
      <header><h2>History</h2><span class="dim">${total > list.length ? `${count(list.length)} of ${count(total)} versions` : plural(list.length, 'version')}</span></header>
      <ol>${list.map(entry)}</ol>
      ${more && html`<button type="button" class="compact older" onClick=${showMore}>Show older versions</button>`}
      ${
        compacted &&
        html`
        <div class="compacted">
          <b>Older versions are compacted</b>
          <p class="dim">Only a backup can still have them.</p>
          ${root && moreLink('#backups', 'Look in backups')}
        </div>`
      }
    </section>`;
}
