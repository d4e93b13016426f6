// Small controls that all views use.
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { escaped, unescaped } from '../core/bytes.js';
import { classes, html } from './html.js';
import { icon } from './icon.js';
import { toast } from './toast.js';

/** @typedef {import('./html.js').Children} Children */
/** @typedef {'good' | 'warn' | 'bad' | 'accent' | 'quiet'} Tone */
/** @typedef {Event & {currentTarget: HTMLInputElement}} FieldEvent */

/** @param {Children} text @param {Tone} [tone] */
export const tag = (text, tone = 'quiet') => html`<span class="tag ${tone}">${text}</span>`;

/** @param {number} share from 0 to 1 @param {string} [style] */
export const meter = (share, style) =>
  html`<span class=${classes('meter', style)}><i style=${{ width: `${Math.min(100, 100 * share || 0)}%` }} /></span>`;

/** @param {string} target @param {string} text */
export const moreLink = (target, text) => html`<a class="more" href=${target}>${text}${icon('right')}</a>`;

/** @param {(value: string) => void} set */
export const onValue = (set) => (/** @type {FieldEvent} */ event) => set(event.currentTarget.value);

/** @param {() => void} action */
export const onSubmit = (action) => (/** @type {Event} */ event) => {
  event.preventDefault();
  action();
};

/** @param {{name: import('./icon.js').IconName, label: string, class?: string}} props */
export const IconButton = ({ name, label, class: style, ...rest }) =>
  html`<button type="button" class=${classes('icon', style)} aria-label=${label} title=${label} ...${rest}>${icon(name)}</button>`;

/** @param {{label: string, options: [string, string][], value: string, onChange: (value: string) => void}} props */
export const Choice = ({ label, options, value, onChange }) => html`
  <div class="choice" role="group" aria-label=${label}>
    ${options.map(
      ([option, text]) => html`<button type="button" aria-pressed=${option === value} onClick=${() => onChange(option)}>${text}</button>`,
    )}
  </div>`;

/** @param {{label: Children, checked: boolean, onChange: (checked: boolean) => void}} props */
export const Switch = ({ label, checked, onChange }) => html`
  <label class="switch">
    <input type="checkbox" role="switch" checked=${checked} onChange=${() => onChange(!checked)} />${label}
  </label>`;

/** @param {{label: Children, hint?: Children, onChange: (value: string) => void}} props */
export function Input({ label, hint, onChange, ...rest }) {
  const id = useId();
  return html`
    <div class="labelled">
      <label for=${id}>${label}</label>
      <input id=${id} aria-describedby=${hint && `${id}-hint`} spellcheck=${false} autocomplete="off" onInput=${onValue(onChange)} ...${rest} />
      ${hint && html`<span id="${id}-hint" class="dim small">${hint}</span>`}
    </div>`;
}

/** A field for a key or prefix, applied with Enter. @param {{label: string, value: string, onChange: (bytes: string) => void}} props */
export function PrefixField({ label, value, onChange }) {
  const [text, setText] = useState(escaped(value));
  useLayoutEffect(() => setText(escaped(value)), [value]);
  return html`
    <form class="field" onSubmit=${onSubmit(() => onChange(unescaped(text)))}>
      ${icon('search')}
      <input class="key" aria-label=${label} placeholder=${label} spellcheck=${false} value=${text} onInput=${onValue(setText)} />
    </form>`;
}

/** @param {{label: string, icon?: boolean, disabled?: boolean, onFile: (file: File) => void}} props */
export function FileButton({ label, icon: iconOnly, disabled, onFile }) {
  const input = useRef(/** @type {HTMLInputElement | null} */ (null));
  const open = () => input.current?.click();
  function chosen(/** @type {FieldEvent} */ { currentTarget }) {
    const file = currentTarget.files?.[0];
    currentTarget.value = '';
    if (file) onFile(file);
  }
  return html`
    <input ref=${input} type="file" hidden onChange=${chosen} />
    ${
      iconOnly
        ? html`<${IconButton} name="upload" label=${label} class="plain" disabled=${disabled} onClick=${open} />`
        : html`<button type="button" disabled=${disabled} onClick=${open}>${icon('upload')}${label}</button>`
    }`;
}

/** @param {string} text */
export async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
    toast('Copied');
  } catch {
    toast('The browser allows copying only over HTTPS or on localhost. Select the text instead.');
  }
}

/** Labelled values in a row. Entries that are false are left out. @param {([string, Children] | false | undefined)[]} entries */
export const facts = (entries) =>
  html`<dl class="facts">${entries.map((entry) => entry && html`<div><dt>${entry[0]}</dt><dd>${entry[1]}</dd></div>`)}</dl>`;
