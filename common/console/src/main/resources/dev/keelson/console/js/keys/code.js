// Shows lines with numbers, change marks and syntax colours.
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { bytePieces, textPieces } from '../core/bytes.js';
import { plural } from '../core/format.js';
import { classes, html } from '../parts/html.js';
import { pieces } from '../parts/text.js';

/** @typedef {import('./lines.js').Line} Line */

const PAGE = 1500;
const LONGEST_COLOURED = 2000;
const CONTEXT = 8;
const FIELD = /^([\s-]*(?:"(?:[^"\\]|\\.)*"|[^\s"]+):(?: |$)|[\s-]*)(.*?)(,?)$/s;

/** @param {string} text */
const plain = (text) => pieces(textPieces(text, '\t'));

/** @param {import('../core/bytes.js').Bytes} bytes */
const rawLine = (bytes) => pieces(bytePieces(bytes, '\t'));

/** @param {string} text a line of YAML or JSON */
function coloured(text) {
  const [, field = '', value = '', comma] = (text.length <= LONGEST_COLOURED && FIELD.exec(text)) || [];
  if (!value || /^[[\]{}|>-]+$/.test(value)) return plain(text);
  const style = /^(-?\d[\d.e+-]*|true|false|null)$/.test(value) && !/\..*\./.test(value) ? 'literal' : 'string';
  return html`${plain(field)}<span class=${style}>${plain(value)}</span>${comma}`;
}

/** The lengths of the ranges that are far from any change, by their start. @param {Line[]} lines */
function foldsOf(lines) {
  /** @type {Map<number, number>} */
  const folds = new Map();
  const compared = lines.some((line) => line.change);
  let unchangedFrom = 0;
  const foldUnchanged = (/** @type {number} */ end) => {
    const start = unchangedFrom && unchangedFrom + CONTEXT;
    const length = (end === lines.length ? end : end - CONTEXT) - start;
    if (compared && length > CONTEXT) folds.set(start, length);
    unchangedFrom = end + 1;
  };
  for (const [index, line] of lines.entries()) if (line.change) foldUnchanged(index);
  foldUnchanged(lines.length);
  return folds;
}

/** With `raw`, the lines are stored bytes instead of text. @param {{lines: Line[], structured?: boolean, raw?: boolean, label: string}} props */
export function Code({ lines, structured = false, raw = false, label }) {
  const [unfolded, setUnfolded] = useState(/** @type {number[]} */ ([]));
  const [limit, setLimit] = useState(PAGE);
  const rows = useMemo(() => {
    const folds = foldsOf(lines);
    const gap = (/** @type {string} */ text, /** @type {() => void} */ show) =>
      html`<div class="gap"><button type="button" onClick=${show}>${text}</button></div>`;
    const content = raw ? rawLine : structured ? coloured : plain;
    const part = raw ? rawLine : plain;
    // Without a line break, the browser leaves an empty line out of a copied selection.
    const text = (/** @type {Line} */ line) =>
      line.parts?.map(({ text, marked }) => (marked ? html`<mark>${part(text)}</mark>` : part(text))) ??
      (line.text ? content(line.text) : html`<br />`);
    const list = [];
    let index = 0;
    for (let line = lines[0]; line && list.length < limit; line = lines[index]) {
      const start = index;
      const hidden = unfolded.includes(start) ? 0 : (folds.get(start) ?? 0);
      list.push(
        hidden
          ? gap(`Show ${plural(hidden, 'line')}`, () => setUnfolded([...unfolded, start]))
          : html`<div class=${classes('line', line.change)}><i data-number=${line.number} /><span class="stored">${text(line)}</span></div>`,
      );
      index += hidden || 1;
    }
    if (index < lines.length)
      list.push(gap(`Show more of the remaining ${plural(lines.length - index, 'line')}`, () => setLimit(limit + PAGE)));
    return list;
  }, [lines, structured, raw, unfolded, limit]);
  const element = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => element.current?.querySelector('mark')?.scrollIntoView({ block: 'nearest' }), [lines]);
  return html`<div ref=${element} class="code" role="group" aria-label=${label} tabindex="0">${rows}</div>`;
}
