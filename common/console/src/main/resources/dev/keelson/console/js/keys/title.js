// The heading of the selected key or prefix.
import { escaped, parentOf } from '../core/bytes.js';
import { bookmarks, bookmarksIn, toggleBookmark } from '../core/preferences.js';
import { useStore } from '../core/store.js';
import { copy, IconButton } from '../parts/controls.js';
import { html } from '../parts/html.js';
import { keyText } from '../parts/text.js';

/** @typedef {import('../parts/html.js').Children} Children */

/** @param {{name: import('../core/bytes.js').Bytes, tags?: Children, actions: Children, children: Children}} props */
export function Title({ name, tags, actions, children }) {
  const parent = parentOf(name);
  const marked = bookmarksIn(useStore(bookmarks)).includes(name);
  return html`
    <header class="title">
      <div class="names">
        <p class="dim">${keyText(parent)}</p>
        <div class="row"><h1>${keyText(name.slice(parent.length))}</h1>${tags}</div>
      </div>
      <div class="row">
        ${actions}
        <${IconButton} name="copy" label="Copy key" onClick=${() => copy(escaped(name))} />
        <${IconButton} name="mark" label="Bookmark" aria-pressed=${marked} onClick=${() => toggleBookmark(name)} />
      </div>
      ${children}
    </header>`;
}
