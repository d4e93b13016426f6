// Shows text that users control. Hidden characters and invalid UTF-8 appear as highlighted escapes.
import { link } from '../core/address.js';
import { bytePieces, escaped, textPieces } from '../core/bytes.js';
import { html } from './html.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */

const LONGEST_KEY = 1024;

/** @param {import('../core/bytes.js').Piece[]} list */
export const pieces = (list) => list.map(({ text, escaped }) => (escaped ? html`<span class="escape">${text}</span>` : text));

/** A name or message. @param {string | undefined} text */
export const safe = (text) => html`<bdi>${pieces(textPieces(text ?? ''))}</bdi>`;

/** @param {Bytes} key */
export const keyText = (key) =>
  html`<span class="key stored">${pieces(bytePieces(key.slice(0, LONGEST_KEY)))}${key.length > LONGEST_KEY && '…'}</span>`;

/** @param {Bytes} key @param {import('../core/address.js').Params} [params] */
export const keyLink = (key, params) =>
  html`<a href=${link('keys', { key, ...params })} title=${escaped(key.slice(0, LONGEST_KEY))}>${keyText(key)}</a>`;
