// Writes the format of `keelson export`, which docs/operate/export.md describes.
import { isUtf8, toBase64, toText } from './bytes.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {{key: Bytes, value: Bytes, leased?: boolean}} Entry */

const UNSAFE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/** @param {Bytes} bytes */
const isText = (bytes) => !/[^\t\n\r -\xff]/.test(bytes) && isUtf8(bytes);

/** @param {string} unit */
const unitEscape = (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** @param {Bytes} bytes */
const quoted = (bytes) => JSON.stringify(toText(bytes)).replace(UNSAFE, (letter) => letter.split('').map(unitEscape).join(''));

/** @param {string} name @param {Bytes} bytes */
const field = (name, bytes) => (isText(bytes) ? `"${name}": ${quoted(bytes)}` : `"${name}_base64": "${toBase64(bytes)}"`);

/** @param {Bytes} bytes */
function valueField(bytes) {
  const lines = isText(bytes) ? bytes.split(/(?<=\n)/) : [];
  return lines.length > 1 ? `"value": [\n      ${lines.map(quoted).join(',\n      ')}\n    ]` : field('value', bytes);
}

/** @param {Bytes} prefix @param {Entry[]} entries in key order */
export function exportText(prefix, entries) {
  const keys = entries.map(({ key, value }) => `\n    {${field('key', key)}, ${valueField(value)}}`).join(',');
  return `{\n  "keelson_export": 1,\n  ${field('prefix', prefix)},\n  "keys": [${keys}${keys && '\n  '}]\n}\n`;
}
