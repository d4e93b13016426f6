// The largest prefixes and the busiest clients, each leading to its own view.
import { link } from '../core/address.js';
import { fromBase64 } from '../core/bytes.js';
import { rate, size } from '../core/format.js';
import { clients, usage } from '../core/inspect.js';
import { useLoad } from '../core/loading.js';
import { moreLink } from '../parts/controls.js';
import { html } from '../parts/html.js';
import { Card, table } from '../parts/layout.js';
import { Empty, whenLoaded } from '../parts/states.js';
import { clientLink, missingLoad } from '../views/clients.js';
import { bytesOf, countedAgo, spaceTable } from '../views/space-table.js';

const ROWS = 5;

/** Skips levels at which one prefix, such as `/registry/`, has nearly everything. @param {AbortSignal} signal */
async function loadLargest(signal) {
  let prefix = '';
  let above = { prefix, level: /** @type {Api.Usage} */ ({ header: {} }) };
  for (let depth = 0; ; depth++) {
    const level = await usage(prefix, { limit: ROWS }, signal);
    const [largest] = level.children ?? [];
    if (depth > 0 && !largest) return above;
    above = { prefix, level };
    if (!largest || bytesOf(largest) < 0.95 * bytesOf(level.total) || depth === 3) return above;
    prefix = fromBase64(largest.prefix);
  }
}

export function LargestPrefixes() {
  const loaded = useLoad(loadLargest, [], 5000);
  const { prefix, level } = loaded.data ?? {};
  const store = level?.store?.quota_bytes ? `${size(level.store.stored_bytes)} of ${size(level.store.quota_bytes)}, ` : '';
  return html`
    <${Card} title=${level?.restricted ? 'What you can read' : 'What fills the store'} note=${level && store + countedAgo(level)} action=${moreLink(link('usage', { prefix }), 'Usage')}>
      ${whenLoaded(loaded, (data) => spaceTable(data.prefix, data.level))}
    <//>`;
}

/** Open consoles and probes make many calls, but read and write no keys. @param {{load?: Api.Load}} row */
const usesKeys = ({ load }) => (load?.reads || load?.writes ? 1 : 0);

export function BusiestClients() {
  const loaded = useLoad((signal) => clients({ limit: 4 * ROWS, window_seconds: 60 }, signal), []);
  const render = (/** @type {Api.Clients} */ { clients: rows }) =>
    rows
      ? table([...rows].sort((a, b) => usesKeys(b) - usesKeys(a)).slice(0, ROWS + 1), [
          ['Client', clientLink, 'wide'],
          ['Reads/s', ({ load }) => rate(load?.reads), 'n'],
          ['Writes/s', ({ load }) => rate(load?.writes), 'n'],
          ['Sent/s', ({ load }) => size(load?.sent_bytes), 'n dim optional'],
        ])
      : html`<${Empty} name="clients" title="No calls in the last minute" />`;
  return html`<${Card} title="Busiest clients" note="last minute" action=${moreLink('#clients', 'Clients')}>${loaded.data && missingLoad(loaded.data)}${whenLoaded(loaded, render)}<//>`;
}
