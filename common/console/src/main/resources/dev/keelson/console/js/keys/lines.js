// Turns a text, or the difference between two texts, into numbered lines.
import { diffArrays } from 'diff';

/** @typedef {{text: string, number?: number, change?: 'add' | 'del', parts?: {text: string, marked: boolean}[]}} Line `parts` show what differs from the line that it replaces */

const MARKED_LINES = 200;

// Words keep the bytes of a character together.
const WORD = /[\w\x80-\uffff]+|./gs;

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
  let [start, pairs] = [0, 0];
  for (const [index, { value, removed }] of parts.entries()) {
    const added = removed && parts[index + 1]?.added ? (parts[index + 1]?.value.length ?? 0) : 0;
    for (let offset = 0; offset < Math.min(value.length, added) && pairs++ < MARKED_LINES; offset++)
      markWords(lines[start + offset], lines[start + value.length + offset]);
    start += value.length;
  }
  return withoutFinalBreak(lines);
}

/** @param {Line | undefined} old @param {Line | undefined} current */
function markWords(old, current) {
  if (!old || !current) return;
  const runs = diffArrays([...(old.text.match(WORD) ?? [])], [...(current.text.match(WORD) ?? [])], { maxEditLength: 100 });
  const common = runs?.reduce((sum, { value, added, removed }) => sum + (added || removed ? 0 : value.join('').length), 0) ?? 0;
  // Marks do not help in lines that have little in common.
  if (!runs || 4 * common < Math.min(old.text.length, current.text.length) || common === 0) return;
  old.parts = runs.filter((run) => !run.added).map(({ value, removed }) => ({ text: value.join(''), marked: removed }));
  current.parts = runs.filter((run) => !run.removed).map(({ value, added }) => ({ text: value.join(''), marked: added }));
}

/** Names the changed fields, as in "Changed image and 2 more". @param {Line[]} lines */
export function summarize(lines) {
  const changed = lines.filter((line) => line.change);
  const fields = [...new Set(changed.flatMap(({ text }) => /^[\s-]*"?([\w./-]{1,40})"?:(?: |$)/.exec(text)?.[1] ?? []))];
  const first = fields.find((field) => !/^(generation|resourceVersion|time)$/.test(field)) ?? fields[0];
  if (!first) return changed.length ? 'Changed the value' : '';
  return `Changed ${first}${fields.length > 1 ? ` and ${fields.length - 1} more` : ''}`;
}
