// A chart of two series over time, with a legend that follows the pointer.
import { useEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import { clock } from '../core/format.js';
import { theme } from '../core/preferences.js';
import { classes, html } from './html.js';

/** @typedef {{label: string, values: (number | null)[]}} Line */

const FONT = '11px Inter, sans-serif';

/** A canvas cannot resolve CSS variables. @param {HTMLElement} host @param {string} value */
const colour = (host, value) => () => {
  host.style.color = value;
  return getComputedStyle(host).color;
};

/** The next of 1, 2, 4, 6, 8 or 10 times a power of ten. @param {number} max */
function ceiling(max) {
  const power = 10 ** Math.floor(Math.log10(max || 1));
  return power * ([1, 2, 4, 6, 8].find((step) => step * power >= max) ?? 10);
}

/** @param {HTMLElement} host @param {(value: number) => string} format @param {boolean} timed @param {(index: number | null) => void} onPoint @returns {uPlot.Options} */
function options(host, format, timed, onPoint) {
  const axis = { stroke: colour(host, 'var(--dim)'), font: FONT, ticks: { show: false } };
  /** @param {string} token @returns {uPlot.Series} */
  const line = (token) => ({
    stroke: colour(host, token),
    width: 1.5,
    spanGaps: true,
    points: { show: true, size: 5, fill: colour(host, token), filter: (plot) => [plot.data[0].length - 1] },
  });
  return {
    width: host.clientWidth,
    height: host.clientHeight,
    padding: [6, 0, timed ? 0 : 6, 2],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, points: { show: false } },
    hooks: { setCursor: [(plot) => onPoint(plot.cursor.idx ?? null)] },
    scales: { y: { range: (_plot, _min, max) => [0, ceiling(max)] } },
    series: [
      {},
      line('var(--second)'),
      { ...line('var(--accent)'), fill: colour(host, 'color-mix(in srgb, var(--accent) 9%, transparent)') },
    ],
    axes: [
      {
        ...axis,
        show: timed,
        size: 24,
        gap: 5,
        space: 70,
        grid: { show: false },
        values: (plot, times, _axis, _space, step) =>
          times.map((time) =>
            plot.valToPos(time, 'x') < 24 ? '' : new Date(time * 1000).toLocaleTimeString('en-GB').slice(0, step < 60 ? 8 : 5),
          ),
      },
      {
        ...axis,
        side: 1,
        size: 52,
        gap: 8,
        grid: { stroke: colour(host, 'var(--border)'), width: 1 },
        splits: (_plot, _axis, _min, max) => [0, max / 2, max],
        values: (_plot, steps) => steps.map((step) => (step ? format(step) : '0')),
      },
    ],
  };
}

/** @param {{title: string, timed?: boolean, times: number[], lines: [Line, Line], format: (value: number) => string}} props
 * `times` are in seconds, and `timed` shows them on an axis. */
export function Chart({ title, timed = false, times, lines, format }) {
  const host = useRef(/** @type {HTMLElement | null} */ (null));
  const plot = useRef(/** @type {uPlot | null} */ (null));
  const [point, setPoint] = useState(/** @type {number | null} */ (null));

  useEffect(() => {
    const element = host.current;
    if (!element) return undefined;
    const created = new uPlot(options(element, format, timed, setPoint), [[], [], []], element);
    plot.current = created;
    const resizes = new ResizeObserver(() => created.setSize({ width: element.clientWidth, height: element.clientHeight }));
    resizes.observe(element);
    const redraw = () => created.redraw(false, true);
    const scheme = matchMedia('(prefers-color-scheme: dark)');
    scheme.addEventListener('change', redraw);
    const unsubscribe = theme.subscribe(redraw);
    return () => {
      unsubscribe();
      scheme.removeEventListener('change', redraw);
      resizes.disconnect();
      created.destroy();
    };
  }, [format, timed]);
  useEffect(() => plot.current?.setData([times, lines[0].values, lines[1].values]), [times, lines]);

  const legend = lines.map(({ label, values }, index) => {
    const value = point === null ? values.findLast((each) => each !== null) : values[point];
    return html`<i class=${index ? 'first' : 'second'} />${label} <b>${typeof value === 'number' ? format(value) : '–'}</b>`;
  });
  return html`
    <header>
      <h2>${title}</h2>
      <span class="dim small">${point !== null && clock((times[point] ?? 0) * 1000)}</span>
      <span class="legend push">${legend}</span>
    </header>
    <div class=${classes('chart', timed && 'timed')} ref=${host} role="img" aria-label="Chart: ${title}" />`;
}
