// Tables of the space that prefixes and keys take, shared by Overview, Keys and Usage.
import { link } from '../core/address.js';
import { escaped, fromBase64 } from '../core/bytes.js';
import { count, duration, growth, num, plural, size } from '../core/format.js';
import { classes, html } from '../parts/html.js';
import { table } from '../parts/layout.js';
import { Empty } from '../parts/states.js';
import { keyLink, keyText } from '../parts/text.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */

/** @param {Api.Space | undefined} space */
export const bytesOf = (space) => num(space?.live_bytes) + num(space?.history_bytes);

/** @param {Api.Usage} usage */
export const countedAgo = ({ age_millis }) =>
  num(age_millis) < 2000 ? 'counted just now' : `counted ${duration(num(age_millis) / 1000)} ago`;

/** Not scaled to an hour, which would turn one load into a trend. @param {Api.Space | undefined} space @param {Api.Usage} usage */
export const measuredGrowth = (space, { growth_seconds }) =>
  space?.growth_bytes === undefined || !growth_seconds ? '–' : growth(space.growth_bytes);

/** Whether the growth of this prefix will fill the store within a week. @param {Api.Space | undefined} space @param {Api.Usage} usage */
function fillsStore(space, { store }) {
  const { prefix, seconds_until_full } = store?.forecast ?? {};
  return (
    space?.prefix && seconds_until_full && num(seconds_until_full) < 7 * 86400 && fromBase64(prefix).startsWith(fromBase64(space.prefix))
  );
}

/** @param {Bytes} prefix @param {Api.Usage} usage @param {(child: Bytes) => string} [target] */
export function spaceTable(prefix, usage, target = (child) => link('usage', { prefix: child })) {
  /** @type {{name: import('../parts/html.js').Children, space?: Api.Space}[]} */
  const rows = (usage.children ?? []).map((space) => {
    const child = fromBase64(space.prefix);
    return { space, name: html`<a href=${target(child)} title=${escaped(child)}>${keyText(child.slice(prefix.length))}</a>` };
  });
  if (usage.other_children)
    rows.push({
      space: usage.others,
      name: html`<span class="dim">${plural(usage.other_children, 'other prefix', 'other prefixes')}</span>`,
    });
  if (bytesOf(usage.direct)) rows.push({ space: usage.direct, name: html`<span class="dim">Keys at this level</span>` });
  if (rows.length === 0)
    return html`<${Empty} name="usage" title="No keys counted" text="New keys are included in the next scan of the store." />`;

  const largest = Math.max(...rows.map((row) => bytesOf(row.space)));
  const width = (/** @type {string | undefined} */ bytes) => ({ width: `${(100 * num(bytes)) / largest}%` });
  return table(rows, [
    [prefix ? html`Below ${keyText(prefix)}` : 'Prefix', (row) => row.name, 'wide'],
    ['Keys', ({ space }) => count(space?.keys), 'n dim'],
    [
      html`<span class="legend"><i class="first box" />Live<i class="pale box" />History</span>`,
      ({ space }) => html`
        <span class="bar" role="img" aria-label="${size(space?.live_bytes)} live, ${size(space?.history_bytes)} history" title="${size(space?.live_bytes)} live, ${size(space?.history_bytes)} history">
          <i style=${width(space?.live_bytes)} />${space?.history_bytes && html`<i style=${width(space.history_bytes)} />`}
        </span>`,
      'optional',
    ],
    ['Size', ({ space }) => size(bytesOf(space)), 'n'],
    [
      usage.growth_seconds ? `In ${duration(num(usage.growth_seconds))}` : 'Growth',
      ({ space }) => html`<span class=${classes(fillsStore(space, usage) && 'warn toned')}>${measuredGrowth(space, usage)}</span>`,
      'n dim optional',
    ],
  ]);
}

/** @param {Api.KeySize[]} keys */
export const keySizeTable = (keys) =>
  table(keys, [
    ['Key', ({ key, truncated }) => (truncated ? html`${keyText(fromBase64(key))}…` : keyLink(fromBase64(key))), 'wide'],
    ['Writes', (key) => count(key.version), 'n'],
    ['Size', (key) => size(key.live_bytes), 'n'],
  ]);
