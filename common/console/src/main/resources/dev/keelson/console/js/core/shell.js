// Commands that the console offers for copying.
import { isPlain, toText } from './bytes.js';

/** Quotes one argument for any POSIX shell, as `ShellCommand` does. @param {import('./bytes.js').Bytes} word */
export function quote(word) {
  if (/^[\w/.,:@%+-][\w/.,:@%+=-]*$/.test(word)) return word;
  if (isPlain(word)) return `'${toText(word).replaceAll("'", "'\\''")}'`;
  // dash lacks $'...', and $(...) drops final line feeds. IFS ends with one by default.
  const start = word.replace(/\n+$/, '');
  const format = start.replace(/^-|[^ -~]|[%\\'"`!]/g, (byte) => `\\${byte.charCodeAt(0).toString(8).padStart(3, '0')}`);
  return `"$(printf '${format}')${`\${IFS#??}`.repeat(word.length - start.length)}"`;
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

// The others read files on a member's machine, or name two clusters.
const CALLS_THIS_CLUSTER = /^keelson (?!doctor [^-]|migrate|recover|snapshot (verify|restore))/;

/**
 * Replaces the endpoints in a member's advice, which may lead elsewhere from here, by these flags.
 * @param {string} line
 * @param {import('./bytes.js').Bytes[]} flags
 */
export function addressed(line, flags) {
  if (!CALLS_THIS_CLUSTER.test(line)) return line;
  const words = [...(line.match(/(?:'[^']*'|"[^"]*"|\\.|[^ '"])+/g) ?? [])];
  const operands = words.splice(words.includes('--') ? words.indexOf('--') : words.length);
  return [...words.filter((word) => !word.startsWith('--endpoints=')), ...flags.map(quote), ...operands].join(' ');
}
