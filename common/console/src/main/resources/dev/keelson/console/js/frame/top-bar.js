// The cluster, the field for going to a key, the serving member and the user.
import { useEffect, useRef, useState } from 'preact/hooks';
import { go, link } from '../core/address.js';
import { toBase64, unescaped } from '../core/bytes.js';
import { hexId } from '../core/format.js';
import { hasToken, signOut } from '../core/gateway.js';
import { children, versions } from '../core/inspect.js';
import { useSession } from '../core/session.js';
import { IconButton, onSubmit, onValue, tag } from '../parts/controls.js';
import { html } from '../parts/html.js';
import { icon } from '../parts/icon.js';
import { safe } from '../parts/text.js';

/** Chooses the key with this name, else the prefix, else a search. @param {import('../core/bytes.js').Bytes} text */
async function destination(text) {
  const [key, prefix] = await Promise.all([
    versions({ key: toBase64(text), limit: 1 }).catch(() => undefined),
    text.endsWith('/') ? children({ prefix: toBase64(text), limit: 1, with_deleted: true }).catch(() => undefined) : undefined,
  ]);
  if (key?.versions) return { key: text };
  return prefix?.children ? { prefix: text, deleted: prefix.children[0]?.deleted ? '1' : '' } : { search: text };
}

function Jump() {
  const input = useRef(/** @type {HTMLInputElement | null} */ (null));
  const [text, setText] = useState('');
  useEffect(() => {
    /** @param {KeyboardEvent} event */
    const focus = (event) => {
      const typing = event.target instanceof Element && event.target.closest('input, textarea, select, dialog');
      if (event.key !== '/' || typing || event.metaKey) return;
      event.preventDefault();
      input.current?.focus();
    };
    addEventListener('keydown', focus);
    return () => removeEventListener('keydown', focus);
  }, []);
  async function jump() {
    if (!text) return;
    setText('');
    go(link('keys', await destination(unescaped(text))));
    document.querySelector('main')?.focus();
  }
  const label = 'Go to a key, or search keys and values';
  return html`
    <form class="field jump" role="search" onSubmit=${onSubmit(jump)}>
      ${icon('search')}
      <input ref=${input} aria-label=${label} placeholder=${label} spellcheck=${false} value=${text} onInput=${onValue(setText)} />
      <kbd class="wordy">/</kbd>
    </form>`;
}

/** @param {{disconnected: boolean}} props */
export function TopBar({ disconnected }) {
  const session = useSession();
  const [tone, state] = disconnected ? ['bad', 'Disconnected from'] : session.no_leader ? ['warn', 'Local data of'] : ['good', 'Live from'];
  return html`
    <header class="top">
      <p class="row cluster-name">
        <b class="clip ${!session.cluster_name && 'wordy'}">${session.cluster_name ? safe(session.cluster_name) : 'Cluster'}</b>
        <span class="key dim clip ${session.cluster_name && 'wordy'}">${hexId(session.header.cluster_id)}</span>
        ${session.read_only && tag('Read-only', 'warn')}
      </p>
      <${Jump} />
      <div class="row session">
        <i class="dot ${tone}" /><span class="dim"><span class="wordy">${state} </span>${safe(session.member_name)}</span>
        <span class="row user">
          ${icon('access')}${session.auth_enabled ? safe(session.user) : html`<span class="dim wordy">Authentication off</span>`}
          ${hasToken() && html`<${IconButton} name="leave" label="Sign out" class="plain" onClick=${signOut} />`}
        </span>
      </div>
    </header>`;
}
