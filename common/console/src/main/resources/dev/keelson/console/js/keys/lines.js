// Turns a text, or the difference between two texts, into numbered lines.
import { diffArrays } from 'diff';

/** @typedef {{text: string, number?: number, change?: 'add' | 'del'}} Line */

/** @param {string | undefined} text undefined for a key that does not exist */
const split = (text) => text?.split('\n') ?? [];

/** @param {Line[]} lines */
const withoutFinalBreak = (lines) => (lines.at(-1)?.text === '' && !lines.at(-1)?.change ? lines.slice(0, -1) : lines);

/** @param {string | undefined} text @returns {Line[]} */
export const linesOf = (text) => withoutFinalBreak(split(text).map((line, index) => ({ text: line, number: index + 1 })));

/** @param {string | undefined} before @param {string | undefined} after @returns {Line[]} */
export function difference(before, after) {
  const [old, current] = [split(before), split(after)];
  // Texts that differ almost everywhere take quadratic time, so they count as replaced.
  const parts = diffArrays(old, current, { maxEditLength: 1500 }) ?? [
    { value: old, removed: true, added: false },
    { value: current, removed: false, added: true },
  ];
  let number = 0;
  /** @type {Line[]} */
  const lines = parts.flatMap(({ value, added, removed }) =>
    value.map((text) => (removed ? { text, change: 'del' } : { text, number: ++number, change: added ? 'add' : undefined })),
  );
  return withoutFinalBreak(lines);
}

/** Names the changed fields, as in "Changed image and 2 more". @param {Line[]} lines */
export function summarize(lines) {
  const changed = lines.filter((line) => line.change);
  const fields = [...new Set(changed.flatMap(({ text }) => /^[\s-]*"?([\w./-]{1,40})"?:(?: |$)/.exec(text)?.[1] ?? []))];
  const first = fields.find((field) => !/^(generation|resourceVersion|time)$/.test(field)) ?? fields[0];
  if (!first) return changed.length ? 'Changed the value' : '';
  return `Changed ${first}${fields.length > 1 ? ` and ${fields.length - 1} more` : ''}`;
}
