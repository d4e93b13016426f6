// Commands that the console offers for copying.
import { hexByte, isPlain, toText } from './bytes.js';

/** Quotes one argument for bash or zsh. @param {import('./bytes.js').Bytes} word */
export function quote(word) {
  if (/^[\w/.,:@%+-][\w/.,:@%+=-]*$/.test(word)) return word;
  if (isPlain(word)) return `'${toText(word).replaceAll("'", "'\\''")}'`;
  return `$'${word.replace(/[^ -~]|['\\!]/g, (byte) => `\\x${hexByte(byte)}`)}'`;
}

/**
 * A `keelson` command line, or null if an argument has a zero byte, at which a shell would cut it off.
 * @param {string} name the command, such as `quota set`
 * @param {import('./bytes.js').Bytes[]} operands
 * @param {import('./bytes.js').Bytes[]} [flags]
 */
export function command(name, operands, flags = []) {
  if ([...operands, ...flags].some((word) => word.includes('\0'))) return null;
  const words = operands.some((word) => word.startsWith('-')) ? [...flags, '--', ...operands] : [...operands, ...flags];
  return ['keelson', name, ...words.map(quote)].join(' ');
}
