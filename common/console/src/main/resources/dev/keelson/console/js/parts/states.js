// What a card shows while it loads, has no data, or has failed.
import { disconnectedSince, isDenied } from '../core/gateway.js';
import { html } from './html.js';
import { icon } from './icon.js';
import { safe } from './text.js';

/** @typedef {import('./html.js').Children} Children */
/** @typedef {import('./controls.js').Tone} Tone */

/** @param {number} rows */
export const skeleton = (rows) =>
  html`<div class="skeleton" role="status" aria-label="Loading">${Array.from({ length: rows }, () => html`<i />`)}</div>`;

/** @param {{name: import('./icon.js').IconName, tone?: Tone, title: string, text?: Children, children?: Children}} props */
export const Empty = ({ name, tone = 'quiet', title, text, children }) => html`
  <div class="empty">
    <span class="seal ${tone}">${icon(name)}</span>
    <b>${title}</b>
    ${text && html`<p>${text}</p>`}
    ${children}
  </div>`;

/** @param {{tone: Tone, actions?: Children, children: Children}} props */
export const Notice = ({ tone, actions, children }) => html`
  <div class="notice ${tone}">
    ${icon(tone === 'good' ? 'check' : tone === 'warn' || tone === 'bad' ? 'warn' : 'info')}
    <p>${children}</p>
    ${actions}
  </div>`;

/** @param {Error | undefined} error */
export const failure = (error) => error && html`<div role="alert"><${Notice} tone="bad">${safe(error.message)}<//></div>`;

/** @param {{error: Error, retry: () => void}} props */
export const Failed = ({ error, retry }) =>
  isDenied(error)
    ? html`<${Empty} name="lock" title="Permission denied" text="Your roles do not allow you to see this." />`
    : html`
      <${Empty} name="warn" tone="bad" title="Loading failed" text=${safe(error.message)}>
        <button type="button" onClick=${retry}>Retry</button>
      <//>`;

/**
 * Renders loaded data, or the state that replaces it. While the member is unreachable, the last data
 * stays, and the banner gives its age.
 * @template T
 * @param {import('../core/loading.js').Loaded<T>} loaded
 * @param {(data: T) => Children} render
 * @param {number} [rows] the height of the placeholder
 */
export function whenLoaded({ data, error, reload }, render, rows = 5) {
  if (error && (data === undefined || !disconnectedSince.get())) return html`<${Failed} error=${error} retry=${reload} />`;
  return data === undefined ? skeleton(rows) : render(data);
}
