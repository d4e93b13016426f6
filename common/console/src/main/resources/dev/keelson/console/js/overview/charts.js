// The request rate and write latency of all members.

import { useMemo } from 'preact/hooks';
import { hexId, latency, num, rate } from '../core/format.js';
import { Chart } from '../parts/chart.js';
import { html } from '../parts/html.js';
import { safe } from '../parts/text.js';

const MOST_POINTS = 150;

/** @param {number[]} values */
const mean = (values) => values.reduce((sum, value) => sum + value, 0) / values.length;

/** The slowest step, so that merging hides no spike. A step without writes has no latency. @param {number[]} values */
const slowest = (values) => Math.max(...values) || null;

/** Merges steps, because a chart has fewer pixels than a series has values. @param {Api.Series} series */
function points(series) {
  const step = series.step_seconds ?? 1;
  const length = series.reads_per_second?.length ?? 0;
  const width = Math.ceil(length / MOST_POINTS) || 1;
  const start = num(series.start_millis) / 1000;
  // Groups begin at fixed times, so that the line keeps its shape as it moves.
  const skipped = (width - (Math.round(start / step) % width)) % width;
  const starts = Array.from({ length: Math.ceil((length - skipped) / width) }, (_, index) => skipped + index * width);
  /** @param {string} label @param {number[] | undefined} values @param {(group: number[]) => number | null} merge */
  const line = (label, values, merge) => ({ label, values: starts.map((index) => merge(values?.slice(index, index + width) ?? [0])) });
  return {
    times: starts.map((index) => start + index * step),
    requests: [line('Reads', series.reads_per_second, mean), line('Writes', series.writes_per_second, mean)],
    latencies: [line('Median', series.write_median_millis, slowest), line('p99', series.write_p99_millis, slowest)],
  };
}

/** @param {{series?: Api.Series, missing: Api.Member[]}} props */
export function Charts({ series, missing }) {
  const { times, requests, latencies } = useMemo(() => points(series ?? {}), [series]);
  return html`
    <section class="card charts" aria-label="Load">
      <${Chart} title="Requests per second" times=${times} lines=${requests} format=${rate} />
      <${Chart} title="Write latency" timed times=${times} lines=${latencies} format=${latency} />
      ${missing.length > 0 && html`<p class="warn toned small">The requests of ${safe(missing.map(({ name, id }) => name || hexId(id)).join(', '))} are missing, including earlier ones.</p>`}
    </section>`;
}
