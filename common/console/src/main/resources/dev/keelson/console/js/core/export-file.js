// Writes and reads the format of `keelson export`, which docs/operate/export.md describes.
import { fromBase64, fromText, isUtf8, toBase64, toText } from './bytes.js';
import { jsonProblem } from './json-text.js';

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

/** @param {Uint8Array} content */
function decode(content) {
  const [first, second] = content;
  const encoding = first === 0xff || (first && second === 0) ? 'utf-16le' : first === 0xfe || first === 0 ? 'utf-16be' : 'utf-8';
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(content);
  } catch {
    throw new Error('The file is not valid Unicode. Save it as UTF-8.');
  }
}

/** @param {any} object @param {string} name @param {string} where @returns {Bytes} */
function bytesIn(object, name, where) {
  const [text, base64] = [object?.[name], object?.[`${name}_base64`]];
  const parts = name === 'value' && Array.isArray(text) ? text : [text];
  const isValid = (/** @type {unknown} */ part) => typeof part === 'string' && !/\p{Cs}/u.test(part);
  if (base64 === undefined && parts.every(isValid)) return fromText(parts.join(''));
  if (text === undefined && typeof base64 === 'string' && /^[A-Za-z0-9+/]*={0,2}$/.test(base64)) {
    try {
      return fromBase64(base64);
    } catch {
      // Reported below.
    }
  }
  throw new Error(`${where} needs either "${name}" with text or "${name}_base64" with Base64.`);
}

/** @param {Uint8Array} content @returns {{prefix: Bytes, entries: Entry[]}} */
export function parseExport(content) {
  const text = decode(content);
  const problem = jsonProblem(text);
  if (problem) throw new Error(`The file is not valid JSON, or is incomplete: ${problem}`);
  const file = JSON.parse(text);
  if (file?.keelson_export !== 1 || !Array.isArray(file.keys))
    throw new Error('The file is not an export of this Keelson release. For files of etcdctl and Consul, use keelson import.');
  const prefix = bytesIn(file, 'prefix', 'The file');
  const seen = new Set();
  /** @type {Entry[]} */
  const entries = file.keys.map((/** @type {any} */ entry, /** @type {number} */ index) => {
    const where = `Entry ${index + 1}`;
    const key = bytesIn(entry, 'key', where);
    const unknown = Object.keys(entry).find((name) => !/^((key|value)(_base64)?|lease)$/.test(name));
    if (unknown) throw new Error(`${where} has the unknown field "${unknown}".`);
    if (key === '' || !key.startsWith(prefix)) throw new Error(`${where} has a key without the file's prefix.`);
    if (seen.has(key)) throw new Error(`${where} repeats an earlier key.`);
    seen.add(key);
    return { key, value: bytesIn(entry, 'value', where), leased: entry.lease !== undefined };
  });
  return { prefix, entries };
}
