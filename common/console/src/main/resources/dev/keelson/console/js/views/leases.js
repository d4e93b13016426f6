// The Leases view: leases with their keys, and the queues of locks and elections.

import { useState } from 'preact/hooks';
import { change, linkWith } from '../core/address.js';
import { fromBase64 } from '../core/bytes.js';
import { ago, count, duration, leaseId, num, plural } from '../core/format.js';
import { isNotFound } from '../core/gateway.js';
import { leases } from '../core/inspect.js';
import { useKept, useLoad } from '../core/loading.js';
import { mayWrite, useSession } from '../core/session.js';
import { Command } from '../parts/command.js';
import { facts, meter, tag } from '../parts/controls.js';
import { Dialog } from '../parts/dialog.js';
import { html } from '../parts/html.js';
import { Card, Heading, table } from '../parts/layout.js';
import { clientName } from '../parts/names.js';
import { Empty, whenLoaded } from '../parts/states.js';
import { keyLink, keyText } from '../parts/text.js';

const PAGE = 200;
const WAITERS_SHOWN = 4;

/** @param {number} wanted @param {AbortSignal} signal */
async function loadLeases(wanted, signal) {
  /** @type {Api.Lease[]} */
  const list = [];
  /** @type {Map<string | undefined, Api.Queue>} */
  const queues = new Map();
  /** @type {Api.Leases | undefined} */
  let page;
  do {
    page = await leases({ cursor: page?.next_cursor }, signal);
    list.push(...(page.leases ?? []));
    for (const queue of page.queues ?? []) queues.set(queue.name, queue);
  } while (page.next_cursor && list.length < wanted);
  return { list, queues: [...queues.values()], more: Boolean(page.next_cursor), total: page.total };
}

/** @param {string | undefined} id */
const leaseLink = (id) => html`<a class="key" href=${linkWith({ id: leaseId(id) })}>${leaseId(id)}</a>`;

/** @param {Api.Lease} lease */
const timeLeft = ({ remaining_seconds }) => (num(remaining_seconds) < 0 ? 'Unknown' : duration(num(remaining_seconds)));

/** @param {Api.Lease} lease */
const keyCount = ({ key_count, more_keys }) => `${count(key_count)}${more_keys ? '+' : ''}`;

/** @param {Api.Queue} queue */
function queueCard({ name, election, entries = [], length = 0 }) {
  const shown = entries.slice(0, 1 + WAITERS_SHOWN);
  const entry = (/** @type {Api.QueueEntry} */ { lease, value, user, address, since_millis }, /** @type {number} */ index) => html`
    <li class="row">
      ${index ? tag(`Waiting ${index}`) : tag(election ? 'Leader' : 'Holder', 'accent')}
      <span class="clip">${value && html`${keyText(fromBase64(value))} `}${address && clientName(user, address)}</span>
      ${since_millis && html`<span class="dim small n optional" title="When it joined the queue">${ago(since_millis)}</span>`}
      <span class="push">${leaseLink(lease)}</span>
    </li>`;
  return html`
    <li class="card queue">
      <header><h3 class="clip">${keyText(fromBase64(name))}</h3><span class="dim small push">${election ? 'Election' : 'Lock'}</span></header>
      <ol>${shown.map(entry)}</ol>
      ${length > shown.length && html`<footer>and ${count(length - shown.length)} more waiting</footer>`}
    </li>`;
}

/** @param {{id: string}} props in hexadecimal */
function LeaseDialog({ id }) {
  const session = useSession();
  const decimal = String(id.startsWith('-') ? -BigInt(`0x${id.slice(1)}`) : BigInt(`0x${id}`));
  const loaded = useLoad(
    (signal) =>
      leases({ id: decimal }, signal).then(
        (response) => response.leases ?? [],
        (error) => (isNotFound(error) ? [] : Promise.reject(error)),
      ),
    [id],
  );
  const render = (/** @type {Api.Lease[]} */ [lease]) =>
    lease
      ? html`
        ${facts([
          ['Time left', timeLeft(lease)],
          ['Granted for', duration(num(lease.granted_seconds))],
          ['Keys', keyCount(lease)],
        ])}
        ${lease.keys && html`<div class="bounded">${table(lease.keys, [['Attached keys', (key) => keyLink(fromBase64(key)), 'wide']])}</div>`}
        ${
          (lease.keys ?? []).every((key) => mayWrite(session, fromBase64(key))) &&
          html`<div class="labelled"><span>Revoke this lease and delete its keys</span><${Command} name="lease revoke" operands=${[id]} /></div>`
        }`
      : html`<${Empty} name="leases" title="Lease not found" text="It has expired or was revoked, or it has keys that you cannot read." />`;
  return html`<${Dialog} title="Lease ${id}" onClose=${() => change({ id: '' })}>${whenLoaded(loaded, render, 3)}<//>`;
}

/** @param {{params: import('../core/address.js').Params}} props */
export function Leases({ params: { id = '' } }) {
  const { root } = useSession();
  const [wanted, setWanted] = useState(PAGE);
  const loaded = useKept(useLoad((signal) => loadLeases(wanted, signal), [wanted]));
  const render = (/** @type {Awaited<ReturnType<typeof loadLeases>>} */ { list, queues, more, total }) => html`
    ${queues.length > 0 && html`<h2 class="unseen">Locks and elections</h2><ul class="queues">${queues.map(queueCard)}</ul>`}
    <${Card} title=${root ? 'All leases' : 'Leases whose keys you can read'} note=${more && total ? `${count(list.length)} of ${count(total)}` : plural(list.length, 'lease')}>
      ${
        list.length === 0
          ? html`<${Empty} name="leases" title="No leases" text="A lease deletes its keys when its owner stops renewing it."><${Command} name="lease grant" operands=${['60']} /><//>`
          : table(list, [
              ['Lease', (lease) => leaseLink(lease.id)],
              ['First key', ({ keys }) => (keys ? keyLink(fromBase64(keys[0])) : html`<span class="dim">No keys</span>`), 'wide optional'],
              ['Keys', keyCount, 'n'],
              ['Granted for', (lease) => duration(num(lease.granted_seconds)), 'n dim optional'],
              [
                'Time left',
                (lease) =>
                  html`<span class="row"><span class="push">${timeLeft(lease)}</span>${meter(Math.max(0, num(lease.remaining_seconds)) / num(lease.granted_seconds), 'accent')}</span>`,
                'n',
              ],
            ])
      }
      ${more && html`<footer><button type="button" class="compact" onClick=${() => setWanted(wanted + PAGE)}>Show more leases</button></footer>`}
    <//>`;
  return html`
    <div class="page">
      <${Heading} title="Leases" note="What expires when, and who holds each lock and election" />
      ${whenLoaded(loaded, render, 8)}
      ${/^-?[0-9a-f]{1,16}$/.test(id) && html`<${LeaseDialog} id=${id} />`}
    </div>`;
}
