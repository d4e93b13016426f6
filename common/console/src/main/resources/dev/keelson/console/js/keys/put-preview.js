// Shows what a write will store. Everything is read from the request that is sent.
import { useMemo } from 'preact/hooks';
import { fromBase64 } from '../core/bytes.js';
import { leaseId, plural } from '../core/format.js';
import { leaseAfter } from '../core/writes.js';
import { facts } from '../parts/controls.js';
import { html } from '../parts/html.js';
import { Notice } from '../parts/states.js';
import { Code } from './code.js';
import { difference } from './lines.js';

/** @typedef {import('../core/writes.js').Put} Put */

/** @param {Api.Int64} lease */
const leaseName = (lease) => html`<span class="key">${leaseId(lease)}</span>`;

/** @param {Put} put @param {Api.Int64 | undefined} wanted */
function leaseChange(put, wanted) {
  const [before, after] = [put.replaces?.lease, leaseAfter(put)];
  if (after) return after !== before && html`The key is attached to lease ${leaseName(after)}, and is deleted when that lease ends.`;
  if (wanted) return html`Lease ${leaseName(wanted)} has ended. The key is written without a lease, so it will not expire.`;
  return before && html`The key is detached from lease ${leaseName(before)}, so it will not expire.`;
}

/** @param {{put: Put, wanted?: Api.Int64, size?: number}} props `wanted` is the lease for which the write was prepared */
export function PutFacts({ put, wanted, size = fromBase64(put.request.value).length }) {
  const lease = leaseAfter(put);
  const change = leaseChange(put, wanted);
  return html`
    ${change && html`<${Notice} tone="warn">${change}<//>`}
    ${facts([
      ['New size', plural(size, 'byte')],
      ['Lease', lease ? leaseName(lease) : 'None'],
    ])}`;
}

/** @param {{put: Put, stored: import('../core/bytes.js').Bytes}} props */
export function PutChanges({ put, stored }) {
  const lines = useMemo(() => difference(put.replaces && stored, fromBase64(put.request.value)), [put, stored]);
  return html`<${Code} raw label="Changes" lines=${lines} />`;
}
