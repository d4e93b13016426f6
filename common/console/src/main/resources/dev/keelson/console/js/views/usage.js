// The Usage view: what fills the store, and how fast it grows.

import { link } from '../core/address.js';
import { count, duration, num, size } from '../core/format.js';
import { usage } from '../core/inspect.js';
import { useLoad } from '../core/loading.js';
import { useSession } from '../core/session.js';
import { meter, moreLink } from '../parts/controls.js';
import { html } from '../parts/html.js';
import { Card, figures, Heading } from '../parts/layout.js';
import { whenLoaded } from '../parts/states.js';
import { keyText } from '../parts/text.js';
import { ClientQuotas } from './client-quotas.js';
import { HeatMap } from './heat-map.js';
import { Quotas } from './quotas.js';
import { countedAgo, keySizeTable, measuredGrowth, spaceTable } from './space-table.js';
import { Writers } from './writers.js';

/** @param {import('../core/bytes.js').Bytes} prefix */
function breadcrumbs(prefix) {
  const steps = [...prefix.matchAll(/^\/?[^/]*\/|[^/]*\/|[^/]+/g)].map(
    (step) => html`<a href=${link('usage', { prefix: prefix.slice(0, step.index + step[0].length) })}>${keyText(step[0])}</a>`,
  );
  return html`<span class="crumbs"><a href="#usage">All keys</a>${steps}</span>`;
}

/** @param {Api.Usage} level */
function totals(level) {
  const { total, store } = level;
  /** @type {Parameters<typeof figures>[0]} */
  const entries = [
    ['Keys', count(total?.keys), level.restricted ? 'that you can read' : countedAgo(level)],
    ['Live', size(total?.live_bytes), 'current versions'],
    ['History', size(total?.history_bytes), 'freed by compaction'],
    [
      'Growth',
      measuredGrowth(total, level),
      level.growth_seconds ? `over the last ${duration(num(level.growth_seconds))}` : 'known after two scans',
    ],
  ];
  if (store?.quota_bytes) {
    const share = num(store.stored_bytes) / num(store.quota_bytes);
    const left = store.forecast?.seconds_until_full;
    const note = left !== undefined && num(left) < 30 * 86400 ? `full in ${duration(num(left))}` : `of ${size(store.quota_bytes)}`;
    entries.push([
      'Storage quota',
      html`<span class="row">${Math.round(100 * share)}%${meter(share, share > 0.8 ? 'warn' : 'accent')}</span>`,
      note,
    ]);
  }
  return figures(entries);
}

/** @param {{params: import('../core/address.js').Params}} props */
export function Usage({ params: { prefix = '' } }) {
  const { root } = useSession();
  const loaded = useLoad((signal) => usage(prefix, { limit: 50, keys: true, heat_map: true }, signal), [prefix], 5000);
  const writers = html`<${Writers} key=${prefix} prefix=${prefix} />${root && html`<${ClientQuotas} />`}`;
  const render = (/** @type {Api.Usage} */ level) => html`
    ${totals(level)}
    ${prefix && writers}
    <${Card} title="Space by prefix" note=${countedAgo(level)} action=${moreLink(link('keys', { prefix }), 'Keys')}>${spaceTable(prefix, level)}<//>
    ${!prefix && writers}
    ${level.children && html`<${HeatMap} prefix=${prefix} map=${level.heat_map ?? {}} />`}
    ${
      level.largest_keys &&
      html`
      <div class="pair even">
        <${Card} title="Largest keys">${keySizeTable(level.largest_keys.slice(0, 10))}<//>
        <${Card} title="Most rewritten keys">${keySizeTable(level.most_rewritten_keys?.slice(0, 10) ?? [])}<//>
      </div>`
    }`;
  return html`
    <div class="page">
      <${Heading} title="Usage" note=${prefix ? breadcrumbs(prefix) : 'What fills the store, and how fast it grows'} />
      ${whenLoaded(loaded, render, 10)}
      ${root && html`<${Quotas} prefix=${prefix} />`}
    </div>`;
}
