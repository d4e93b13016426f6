// Converts between stored bytes and the text of a text field, which turns every line break into a line feed.
import { diffArrays } from 'diff';
import { escaped, fromText, toText, unescaped } from '../core/bytes.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */

/**
 * @typedef {object} DraftText
 * @property {string} text
 * @property {boolean} escapes whether `\xNN` in the text is a byte
 * @property {Bytes} source the bytes from which the text was made
 */

const BREAK = /\r\n|\r|\n/g;

/** @param {Bytes} source valid UTF-8, unless `escapes` is set @param {boolean} escapes @returns {DraftText} */
export const draftText = (source, escapes) => ({
  text: escapes ? escaped(source, '\n\t') : toText(source).replace(BREAK, '\n'),
  escapes,
  source,
});

/** The line break of each line. An old line keeps its own, and a new line gets the most frequent one. @param {Bytes} source @param {Bytes[]} lines */
function breaksOf(source, lines) {
  const old = source.match(BREAK) ?? [];
  const frequency = (/** @type {string} */ kind) => old.filter((each) => each === kind).length;
  const [usual = '\n'] = [...new Set(old)].sort((a, b) => frequency(b) - frequency(a));
  const breaks = lines.map(() => usual);
  if (frequency(usual) === old.length) return breaks;
  let [from, to, replaced] = [0, 0, 0];
  for (const { value, added, removed } of diffArrays(source.split(BREAK), lines, { maxEditLength: 1500 }) ?? []) {
    // Changed lines appear as removed and then added.
    const kept = added ? old.slice(from - replaced, from) : old.slice(from, from + value.length);
    if (!removed) for (const index of value.keys()) breaks[to++] = kept[index] ?? usual;
    if (!added) from += value.length;
    replaced = removed ? value.length : 0;
  }
  return breaks;
}

/** @param {DraftText} draft @returns {Bytes} */
export function bytesOf({ text, escapes, source }) {
  if (escapes) return unescaped(text);
  const lines = fromText(text).split('\n');
  const breaks = breaksOf(source, lines);
  return lines.map((line, index) => (index < lines.length - 1 ? line + breaks[index] : line)).join('');
}
