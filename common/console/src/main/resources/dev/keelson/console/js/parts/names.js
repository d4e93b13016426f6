// How clients and key ranges are named in all views.
import { fromBase64, prefixEnd } from '../core/bytes.js';
import { hexId, leaseId } from '../core/format.js';
import { tag } from './controls.js';
import { html } from './html.js';
import { keyText, safe } from './text.js';

/** @param {string | undefined} name @param {string | undefined} address */
export const clientName = (name, address) => html`${name ? safe(name) : 'anonymous'} <span class="key dim address">${safe(address)}</span>`;

/** @param {Api.Origin | undefined} origin */
export function writerName(origin) {
  if (origin?.expired_lease) return html`Expiry of lease <span class="key dim">${leaseId(origin.expired_lease)}</span>`;
  return origin?.user || origin?.address ? clientName(origin.user, origin.address) : html`<span class="dim">Unknown client</span>`;
}

/** @param {{key?: string, range_end?: string}} range */
export function rangeName(range) {
  const [key, end] = [fromBase64(range.key), fromBase64(range.range_end)];
  if (!end) return keyText(key);
  if (end === '\0' && key <= '\0') return 'All keys';
  if (end === prefixEnd(key)) return html`${keyText(key)} ${tag('prefix')}`;
  return end === '\0' ? html`${keyText(key)} and all later keys` : html`${keyText(key)} up to ${keyText(end)}`;
}

/** Reads `NAME`, `ADDRESS` or `NAME@ADDRESS`, as the commands do. @param {string} text @returns {Api.ClientSelector} */
export function parseClient(text) {
  const [, name, address] = /^(?:(.*)@)?(|local|\d+\.\d[\d.:/*]*|.*::[^@]*|(?:[\da-f]{1,4}:){7}[^@]*)$/is.exec(text) ?? [];
  return address === undefined ? { name: text } : { name, address };
}

/** @param {Api.ClientSelector} selector */
export const selectorText = ({ name = '', address = '' }) => (name && address ? `${name}@${address}` : name || address);

/** The name of the cluster, or else its ID. @param {Api.Rights} session */
export const clusterName = ({ cluster_name, header }) => cluster_name || hexId(header.cluster_id);
