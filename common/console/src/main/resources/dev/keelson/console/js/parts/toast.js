// A short confirmation at the bottom of the page.
import { createStore, useStore } from '../core/store.js';
import { html } from './html.js';

const message = createStore('');
let timer = 0;

/** @param {string} text */
export function toast(text) {
  message.set(text);
  clearTimeout(timer);
  timer = setTimeout(() => message.set(''), 5000);
}

export function Toast() {
  const text = useStore(message);
  return html`<div class="toast" role="status">${text && html`<p>${text}</p>`}</div>`;
}
