// Line icons on a grid of 16 pixels.
import { html } from './html.js';

/** @param {number} x @param {number} y @param {number} r */
const circle = (x, y, r) => `M${x - r} ${y}a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`;

/** @param {number} x @param {number} y @param {number} width @param {number} height @param {number} r */
function box(x, y, width, height, r) {
  const [across, down, arc] = [width - 2 * r, height - 2 * r, `a${r} ${r} 0 0 1`];
  return `M${x + r} ${y}h${across}${arc} ${r} ${r}v${down}${arc} ${-r} ${r}h${-across}${arc} ${-r} ${-r}v${-down}${arc} ${r} ${-r}z`;
}

const PATHS = {
  overview: `${circle(8, 3.5, 2)}${circle(3.3, 12, 2)}${circle(12.7, 12, 2)}M7 5.3 4.3 10.2M9 5.3l2.7 4.9M5.3 12h5.4`,
  keys: 'M2.5 2.5h5M4.5 2.5v10h3M4.5 7.5h3M10 7.5h3.5M10 12.5h3.5',
  changes: 'M2.4 6.2A5.9 5.9 0 1 1 2.3 9.5M2 2.8v3.6h3.6M8 5v3.3l2.2 1.3',
  usage: 'M2.5 2v12M5.5 4h8.5M5.5 8h5.5M5.5 12h2.5',
  clients: 'M2.5 5h11m-2.5-2.5L13.5 5 11 7.5M13.5 11h-11M5 8.5 2.5 11 5 13.5',
  leases: `${circle(8, 9, 5.2)}M6.3 1.5h3.4M8 9l2-2`,
  backups: `${box(2, 2.5, 12, 3.5, 1)}M3 6v6.5a1 1 0 0 0 1 1h8a1 1 0 0 0 1-1V6M6.5 9h3`,
  access: `${circle(8, 5, 2.8)}M2.8 14a5.2 4.2 0 0 1 10.4 0`,
  search: `${circle(7, 7, 4.5)}M10.5 10.5l3.3 3.3`,
  down: 'm4.5 6.5 3.5 3.5 3.5-3.5',
  right: 'm6.5 4.5 3.5 3.5-3.5 3.5',
  left: 'm9.5 4.5-3.5 3.5 3.5 3.5',
  file: box(5, 5, 6, 6, 1.6),
  check: 'm4 8.4 2.7 2.7L12 5.4',
  close: 'm4.5 4.5 7 7M11.5 4.5l-7 7',
  warn: 'M7.1 2.7a1 1 0 0 1 1.8 0l5.3 9.6a1 1 0 0 1-.9 1.4H2.7a1 1 0 0 1-.9-1.4zM8 6.3v3M8 11.4v.1',
  info: `${circle(8, 8, 6)}M8 7.5V11M8 5.1v.1`,
  copy: `${box(5.5, 5.5, 8, 8, 1.5)}M10.5 3.2a1.3 1.3 0 0 0-1.1-.7H4A1.5 1.5 0 0 0 2.5 4v5.4c0 .5.3.9.7 1.1`,
  mark: 'M4 3.5a1 1 0 0 1 1-1h6a1 1 0 0 1 1 1v10l-4-2.8-4 2.8z',
  lock: `${box(3.5, 7, 9, 6.5, 1.3)}M5.5 7V5a2.5 2.5 0 0 1 5 0v2`,
  plus: 'M8 3.5v9M3.5 8h9',
  eye: `M1.5 8S4 3.5 8 3.5 14.5 8 14.5 8 12 12.5 8 12.5 1.5 8 1.5 8z${circle(8, 8, 1.8)}`,
  edit: 'm2.5 13.5.7-3.2 7.6-7.6a1 1 0 0 1 1.4 0l1.1 1.1a1 1 0 0 1 0 1.4l-7.6 7.6zM9.5 4 12 6.5',
  trash: 'M2.5 4.5h11M6 4.5v-2h4v2M4 4.5l.6 8.1a1 1 0 0 0 1 .9h4.8a1 1 0 0 0 1-.9l.6-8.1',
  download: 'M8 2.5v8M4.8 7.5 8 10.7l3.2-3.2M2.5 13.5h11',
  upload: 'M8 10.7v-8M4.8 5.7 8 2.5l3.2 3.2M2.5 13.5h11',
  pause: 'M5.5 3.5v9M10.5 3.5v9',
  play: 'M5 3.2v9.6L12.5 8z',
  leave: 'M6.5 2.5h-3a1 1 0 0 0-1 1v9a1 1 0 0 0 1 1h3M6.5 8h7M11 5.5 13.5 8 11 10.5',
};

/** @typedef {keyof typeof PATHS} IconName */

/** @param {IconName} name */
export const icon = (name) => html`<svg class="i" viewBox="0 0 16 16" aria-hidden="true"><path d=${PATHS[name]} /></svg>`;

export const Brand = () => html`
  <div class="brand">
    <svg viewBox="0 0 26 26" aria-hidden="true">
      <rect width="26" height="26" rx="7" />
      <path d="M5.5 7.5c0 6.5 3 9.5 7.5 12 4.5-2.5 7.5-5.5 7.5-12" />
      <rect class="beam" x="10.5" y="9.5" width="5" height="5" rx="1" />
    </svg>
    Keelson
  </div>`;
