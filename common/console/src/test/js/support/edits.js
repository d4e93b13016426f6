// Random values and edits, with the bytes that a user expects after the edit.

const WORDS = [
  'a=1',
  ' ',
  '\t',
  'C:\\tools\\x64\\bin',
  '[\\x00-\\x1f]',
  '\\u{41}',
  '\\',
  'é',
  '⚠️',
  '\u202e',
  '\ufeff',
  '\x1b',
  '\0',
  '<b>',
];
const BREAKS = [['\n'], ['\r\n'], ['\r'], ['\n', '\r\n', '\r']];

/** Lines are distinct and not empty, so that there is one right line break for each. */
const lineOf = (random, id) => `${random.some(4, () => random.pick(WORDS)).join('')}#${id}`;

/** A text value, the text that the user leaves in the editor, and the bytes that this means. */
export function textEdit(random) {
  const kinds = random.pick(BREAKS);
  const lines = Array.from({ length: 1 + random.below(5) }, (_, id) => ({ text: lineOf(random, id), end: random.pick(kinds) }));
  const last = random.pick(['', lineOf(random, 'last')]);
  const frequency = (kind) => lines.filter(({ end }) => end === kind).length;
  const usual = lines.reduce((best, { end }) => (frequency(end) > frequency(best) ? end : best), lines[0].end);
  const at = random.below(lines.length);
  const text = lineOf(random, 'new');
  const edited = random.pick([
    lines.toSpliced(at, 0, { text, end: usual }),
    lines.with(at, { text, end: lines[at].end }),
    lines.toSpliced(at, 1),
  ]);
  const join = (all, end) => all.map((line) => line.text + (end ?? line.end)).join('') + last;
  return { stored: Buffer.from(join(lines)), typed: join(edited, '\n'), expected: Buffer.from(join(edited)) };
}

/** A value that is not UTF-8, and so is edited with escapes. */
export function binaryEdit(random) {
  const bytes = () => Buffer.from([0xff, ...random.some(20, () => random.below(256))]);
  const [stored, added] = [bytes(), bytes()];
  return { stored, appended: added.toString('hex').replace(/../g, '\\x$&'), expected: Buffer.concat([stored, added]) };
}
