// The Clients view: who loads the cluster, what they watch, and which calls were slow.

import { change, link } from '../core/address.js';
import { fromBase64, fromText, toBase64, toText } from '../core/bytes.js';
import { clock, count, latency, num, plural, rate, size } from '../core/format.js';
import { clients, watchers } from '../core/inspect.js';
import { useKept, useLoad } from '../core/loading.js';
import { Choice, tag } from '../parts/controls.js';
import { html } from '../parts/html.js';
import { Card, figures, Heading, table } from '../parts/layout.js';
import { clientName, rangeName, selectorText } from '../parts/names.js';
import { Empty, Notice, whenLoaded } from '../parts/states.js';
import { keyLink, keyText, safe } from '../parts/text.js';
import { ClientQuotas, useLimitDialog } from './client-quotas.js';

/** @typedef {import('../core/address.js').Params} Params */

const ORDERS = [
  ['', 'Calls'],
  ['BYTES', 'Bytes'],
  ['TIME', 'Time'],
];
const ROWS = 50;

// Calls per second that are shown as "<0.1".
const RARELY = 0.05;

/** @param {Api.ClientLoad} client */
export const clientLink = ({ name, address }) =>
  html`<a href=${link('clients', { client: fromText(name ?? ''), address: fromText(address ?? '') })}>${clientName(name, address)}</a>`;

/** @param {Api.Load | undefined} load */
const meanWait = (load) => (load?.calls ? latency((1000 * num(load.wait_seconds)) / load.calls) : '–');

/** @param {Params} params @param {string | undefined} name @param {string | undefined} address */
const isSelected = (params, name = '', address = '') =>
  !params.address || (fromText(address) === params.address && fromText(name) === (params.client ?? ''));

/** @param {Api.Watcher} watcher */
function watcherState({ compacted, slow, lag_revisions }) {
  if (compacted) return tag('Compacted', 'bad');
  const lag = lag_revisions ? `${plural(lag_revisions, 'revision')} behind` : 'Up to date';
  return slow ? tag(`Slow reader · ${lag}`, 'warn') : lag;
}

/** @param {{params: Params}} props */
function Watchers({ params }) {
  const request = { key: toBase64(params.key ?? ''), client: toText(params.client ?? ''), limit: params.address ? 1000 : ROWS };
  const loaded = useLoad((signal) => watchers(request, signal), Object.values(request), 5000);
  const render = (/** @type {Api.Watchers} */ { watchers: all = [], total, missing_members }) => {
    const rows = all.filter((each) => isSelected(params, each.client, each.address));
    return html`
      ${
        rows.length === 0
          ? html`<${Empty} name="eye" title="No watchers" />`
          : table(rows, [
              ['Watches', rangeName, 'wide'],
              ['Client', (each) => clientName(each.client, each.address), 'optional'],
              ['Member', (each) => safe(each.member), 'dim optional'],
              ['Lag', watcherState, 'n'],
            ])
      }
      ${num(total) > all.length && html`<footer>Only the ${count(all.length)} watchers with the most lag were examined, of ${count(total)}.</footer>`}
      ${missing_members && html`<footer>The watchers of ${safe(missing_members.join(', '))} are missing.</footer>`}`;
  };
  return html`<${Card} title="Watchers" note=${params.key ? html`of ${keyText(params.key)}` : 'most lag first'}>${whenLoaded(loaded, render, 2)}<//>`;
}

/** @param {import('../core/bytes.js').Bytes} prefix */
const prefixLink = (prefix) => html`<a href=${link('usage', { prefix })}>${prefix ? keyText(prefix) : 'All keys'}</a>`;

/** @param {Api.Clients} data */
export const missingLoad = ({ members }) =>
  members?.map(
    ({ name, missing }) => missing && html`<${Notice} tone="warn">The load of <b>${safe(name)}</b> is not included: ${safe(missing)}.<//>`,
  );

/** @param {string} title @param {Api.KeyLoad[] | undefined} rows @param {(key: string) => import('../parts/html.js').Children} name */
const keyLoads = (title, rows, name) => html`
  <${Card} title=${title}>
    ${
      rows?.length
        ? table(rows, [
            ['Name', ({ key }) => name(fromBase64(key)), 'wide'],
            ['Reads/s', ({ load }) => rate(load?.reads), 'n'],
            ['Writes/s', ({ load }) => rate(load?.writes), 'n'],
          ])
        : html`<${Empty} name="keys" title="No reads or writes" />`
    }
  <//>`;

/** @param {Api.SlowCall[]} calls */
const slowCalls = (calls) => html`
  <${Card} title="Recent slow calls">
    ${
      calls.length === 0
        ? html`<${Empty} name="check" tone="good" title="No slow calls" />`
        : table(calls, [
            ['Time', (call) => clock(Date.now() - num(call.age_millis)), 'time'],
            ['Call', (call) => html`${safe(call.method?.split('/').at(-1))} ${call.code !== 'OK' && tag(call.code, 'bad')}`],
            ['Key', (call) => keyText(fromBase64(call.key)), 'wide'],
            ['Client', (call) => clientName(call.client_name, call.client_address), 'optional'],
            ['Member', (call) => safe(call.member), 'dim optional'],
            ['Duration', (call) => latency(num(call.duration_micros) / 1000), 'n'],
          ])
    }
  <//>`;

/** @param {Api.ClientLoad[]} rows */
const clientTable = (rows) =>
  rows.length === 0
    ? html`<${Empty} name="clients" title="No calls in the last minute" />`
    : table(rows, [
        ['Client', clientLink, 'wide'],
        ['Calls/s', ({ load }) => rate(load?.calls), 'n'],
        ['Reads/s', ({ load }) => rate(load?.reads), 'n optional'],
        ['Writes/s', ({ load }) => rate(load?.writes), 'n optional'],
        ['Received/s', ({ load }) => size(load?.received_bytes), 'n dim optional'],
        ['Sent/s', ({ load }) => size(load?.sent_bytes), 'n dim optional'],
        ['Mean wait', ({ load }) => meanWait(load), 'n'],
        ['Refused/s', ({ load }) => (load?.refusals ? html`<span class="warn toned">${rate(load.refusals)}</span>` : '0'), 'n dim'],
      ]);

/** @param {{params: Params}} props */
export function Clients({ params }) {
  const order = ORDERS.find(([name]) => name === params.order)?.[0] ?? '';
  const loaded = useKept(useLoad((signal) => clients({ limit: ROWS, window_seconds: 60, order: order || 'CALLS' }, signal), [order]));
  const client = params.address ? { name: toText(params.client ?? '') || undefined, address: toText(params.address) } : undefined;
  const limit = useLimitDialog();
  const sorting = html`<${Choice} label="Sort by" options=${ORDERS} value=${order} onChange=${(/** @type {string} */ value) => change({ order: value })} />`;
  const render = (/** @type {Api.Clients} */ data) => {
    const rows = (data.clients ?? []).filter((each) => isSelected(params, each.name, each.address));
    const load = params.address ? rows[0]?.load : data.total;
    return html`
      ${missingLoad(data)}
      ${figures([
        ['Calls per second', rate(load?.calls), `${rate(load?.reads)} reads, ${rate(load?.writes)} writes`],
        ['Mean wait', meanWait(load), 'from request to response'],
        ['Sent per second', size(load?.sent_bytes), `${size(load?.received_bytes)} received`],
        ['Refused per second', rate(load?.refusals), 'quotas, overload and permissions'],
      ])}
      <${ClientQuotas} of=${client} />
      ${client && keyLoads('Its prefixes', rows[0]?.prefixes, prefixLink)}
      ${
        !client &&
        html`
        <${Card} title="Busiest clients" action=${sorting}>${clientTable(rows)}<//>
        <div class="pair even">
          ${keyLoads('Busiest prefixes', data.prefixes?.slice(0, 6), prefixLink)}
          ${keyLoads('Busiest keys', data.keys?.filter(({ load }) => num(load?.calls) >= RARELY).slice(0, 6), keyLink)}
        </div>`
      }
      <${Watchers} params=${params} />
      ${slowCalls((data.slow_calls ?? []).filter((call) => isSelected(params, call.client_name, call.client_address)))}`;
  };
  const title = params.address ? clientName(toText(params.client ?? ''), toText(params.address)) : 'Clients';
  return html`
    <div class="page">
      <${Heading} title=${title} note="Load on all members during the last minute">
        ${client && html`${limit.button(client, 'Limit or block…')}<a class="button compact" href=${link('changes', { client: fromText(selectorText(client)) })}>Its changes</a>`}
        ${(params.address || params.key) && html`<a class="button compact" href="#clients">All clients</a>`}
      <//>
      ${limit.dialog}
      ${params.key ? html`<${Watchers} params=${params} />` : whenLoaded(loaded, render, 10)}
    </div>`;
}
