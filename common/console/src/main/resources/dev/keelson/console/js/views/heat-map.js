// The bytes written below each prefix, over time.
import { link } from '../core/address.js';
import { fromBase64 } from '../core/bytes.js';
import { clock, num, size } from '../core/format.js';
import { html } from '../parts/html.js';
import { Card } from '../parts/layout.js';
import { Empty } from '../parts/states.js';
import { keyText } from '../parts/text.js';

const FEWEST_COLUMNS = 15;

/** @param {{prefix: import('../core/bytes.js').Bytes, map: Api.HeatMap}} props */
export function HeatMap({ prefix, map: { columns = [], rows = [] } }) {
  if (rows.length === 0) {
    return html`<${Card} title="Writes over time"><${Empty} name="changes" title="No writes recorded yet" text="A column is added after each scan, about once a minute." /><//>`;
  }
  const time = (/** @type {number} */ column) => clock(Date.now() - num(columns[column]?.age_millis));
  const perMinute = rows.map((row) =>
    (row.written_bytes ?? []).map((bytes, column) => (num(bytes) * 60_000) / Math.max(1, num(columns[column]?.millis))),
  );
  const most = Math.max(1, ...perMinute.flat());
  const unrecorded = Array.from({ length: FEWEST_COLUMNS - columns.length }, () => html`<i class="unrecorded" />`);
  /** @param {number} bytes @param {number} column */
  const cell = (bytes, column) =>
    html`<i style=${{ '--heat': `${bytes && 12 + 88 * Math.sqrt(bytes / most)}%` }} title="${time(column)}: ${size(bytes)} per minute" />`;
  const legend = html`<span class="legend">0<span class="ramp" />${size(most)} per minute</span>`;
  return html`
    <${Card} title="Writes over time" note="recorded from ${time(0)} to ${time(columns.length - 1)}" action=${legend}>
      <div class="heat">
        ${rows.map((row, index) => {
          const child = fromBase64(row.prefix);
          const total = size(row.written_bytes?.reduce((sum, bytes) => sum + num(bytes), 0));
          return html`
            <a class="clip" href=${link('changes', { prefix: child })}>${keyText(child.slice(prefix.length))}</a>
            <span class="cells" role="img" aria-label="${total} written">${unrecorded}${perMinute[index]?.map(cell)}</span>
            <span class="n dim small">${total}</span>`;
        })}
      </div>
    <//>`;
}
