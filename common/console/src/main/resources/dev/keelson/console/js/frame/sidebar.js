// Links to the views and bookmarks, and the choice of theme.
import { link } from '../core/address.js';
import { escaped, parentOf } from '../core/bytes.js';
import { cluster, findings } from '../core/inspect.js';
import { useLoad } from '../core/loading.js';
import { bookmarks, bookmarksIn, theme } from '../core/preferences.js';
import { useSession } from '../core/session.js';
import { useStore } from '../core/store.js';
import { Choice } from '../parts/controls.js';
import { html } from '../parts/html.js';
import { Brand, icon } from '../parts/icon.js';
import { keyText } from '../parts/text.js';
import { VIEWS } from './views.js';

const THEMES = [
  ['', 'Auto'],
  ['light', 'Light'],
  ['dark', 'Dark'],
];

function FindingCount() {
  useLoad((signal) => cluster({}, signal), [], 30_000);
  const urgent = useStore(findings).filter((finding) => finding.level);
  const tone = urgent.some((finding) => finding.level === 'ACT_NOW') ? 'bad' : 'warn';
  return urgent.length > 0 && html`<span class="count ${tone}" title="Findings that need attention">${urgent.length}</span>`;
}

/** @param {import('../core/bytes.js').Bytes} key */
function bookmark(key) {
  const start = parentOf(parentOf(key)).length;
  return html`
    <a class="bookmark" href=${link('keys', key.endsWith('/') ? { prefix: key } : { key })} title=${escaped(key)}>
      ${icon('mark')}<span class="clip">${start > 1 ? html`…${keyText(key.slice(start - 1))}` : keyText(key)}</span>
    </a>`;
}

/** @param {{current: string}} props */
export function Sidebar({ current }) {
  const { root } = useSession();
  const marked = bookmarksIn(useStore(bookmarks));
  const views = VIEWS.filter((view) => root || !view.rootOnly);
  return html`
    <nav class="sidebar" aria-label="Views">
      <${Brand} />
      ${views.map(
        ({ name, title, group }, index) => html`
          ${group && group !== views[index - 1]?.group && html`<p class="group">${group}</p>`}
          <a href=${link(name)} aria-current=${name === current ? 'page' : undefined}>
            ${icon(name)}${title}${name === 'overview' && root && html`<${FindingCount} />`}
          </a>`,
      )}
      ${marked.length > 0 && html`<p class="group">Bookmarks</p>${marked.map(bookmark)}`}
      <div class="theme"><${Choice} label="Theme" options=${THEMES} value=${useStore(theme)} onChange=${theme.set} /></div>
    </nav>`;
}
