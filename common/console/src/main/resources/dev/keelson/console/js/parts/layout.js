// The headings, cards and tables from which the views are built.
import { classes, html } from './html.js';

/** @typedef {import('./html.js').Children} Children */

/** @param {{title: Children, note: Children, sign?: Children, children?: Children}} props */
export const Heading = ({ title, note, sign, children }) => html`
  <header class="heading">
    ${sign}
    <div class="titles"><h1>${title}</h1><p class="dim">${note}</p></div>
    ${children}
  </header>`;

/** @param {{title: string, note?: Children, action?: Children, children: Children}} props */
export const Card = ({ title, note, action, children }) => html`
  <section class="card" aria-label=${title}>
    <header><h2>${title}</h2><span class="dim small">${note}</span><span class="push">${action}</span></header>
    ${children}
  </section>`;

/** Key figures, each with a label and a note. @param {[string, Children, Children][]} entries */
export const figures = (entries) => html`
  <dl class="figures">
    ${entries.map(([label, value, note]) => html`<div><dt>${label}</dt><dd class="figure">${value}</dd><dd class="note">${note}</dd></div>`)}
  </dl>`;

/**
 * A heading, the cell for a row, and class names: `wide` takes the remaining width, `n` aligns
 * numbers, and `optional` is hidden in the narrow layout.
 * @template T @typedef {[Children, (row: T) => Children, string?]} Column
 */

/**
 * @template T
 * @param {T[]} rows
 * @param {Column<T>[]} columns
 * @param {{id?: (row: T) => string, selected?: string}} [options]
 */
export const table = (rows, columns, { id, selected } = {}) => html`
  <div class="scroll" tabindex="0">
    <table>
      <thead><tr>${columns.map(([heading, , style]) => html`<th class=${style}>${heading}</th>`)}</tr></thead>
      <tbody>
        ${rows.map(
          (row) => html`
            <tr key=${id?.(row)} class=${classes(id && id(row) === selected && 'on')}>
              ${columns.map(([, cell, style]) => html`<td class=${style}>${cell(row)}</td>`)}
            </tr>`,
        )}
      </tbody>
    </table>
  </div>`;
