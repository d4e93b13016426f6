// Reads the files that `keelson import` reads, by the same rules. docs/operate/export.md describes them.
import { fromBase64, fromText, isUtf8, toBase64 } from './bytes.js';
import { invalid, parseTree } from './json-tree.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {import('./json-tree.js').Node} Node */
/** @typedef {import('./export-file.js').Entry & {line: number}} Entry */
/** @typedef {{prefix?: Bytes, partial: boolean, entries: Entry[]}} KeyFile */

const FORMATS = 'expected the output of keelson export, etcdctl get -w json or consul kv export';
const ETCD_FIELDS = ['key', 'create_revision', 'mod_revision', 'version', 'lease'];
const WORD = /^([A-Z]?[a-z]+|[0-9]+|TRUE|INFO|WARN|NONE|NULL)$/;

/** Invalid bytes become an unpaired surrogate, so that the error can name their line. @param {Uint8Array} content */
function decode(content) {
  const [first, second] = content;
  const encoding = first === 0xff || (first && second === 0) ? 'utf-16le' : first === 0xfe || first === 0 ? 'utf-16be' : 'utf-8';
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(content);
  } catch {
    return new TextDecoder(encoding).decode(content).replaceAll('\ufffd', '\udc00');
  }
}

/** Passes each field to the reader, and returns the names. @param {Node} node @param {(name: string, value: Node) => void} read */
function object(node, read) {
  if (node.kind !== 'object') throw invalid(node, FORMATS);
  /** @type {Set<string>} */
  const names = new Set();
  for (const [name, value] of node.fields) {
    const plain = name.replaceAll('_base64', '');
    if (names.has(plain)) throw invalid(value, `"${name}" occurs twice`);
    names.add(plain);
    read(name, value);
  }
  return names;
}

/** @param {string} name @param {Node} node */
function list(name, node) {
  if (node.kind !== 'array') throw invalid(node, `"${name}" must be a list`);
  return node.items;
}

/** @param {string} name @param {Node} node */
function text(name, node) {
  if (node.kind !== 'string') throw invalid(node, `"${name}" must be a string in double quotes`);
  if (/\p{Cs}/u.test(node.text)) throw invalid(node, `"${name}" is not valid Unicode. Save the file as UTF-8`);
  return fromText(node.text);
}

/** @param {string} name @param {Node} node */
function base64(name, node) {
  const encoded = text(name, node);
  const bytes = encoded.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(encoded) ? fromBase64(encoded) : '';
  if (toBase64(bytes) !== encoded) throw invalid(node, `"${name}" is not valid Base64 with padding`);
  return bytes;
}

/** @param {string} name @param {Node} node */
function digits(name, node) {
  if (!/^-?\d{1,20}$/.test(node.text)) throw invalid(node, `"${name}" must be a whole number`);
  return node.text;
}

/** @param {Node} node */
function ownEntry(node) {
  const entry = { line: node.line, key: '', value: '', leased: false };
  const names = object(node, (name, field) => {
    if (name === 'key') entry.key = text(name, field);
    else if (name === 'key_base64') entry.key = base64(name, field);
    else if (name === 'value') entry.value = (field.kind === 'array' ? field.items : [field]).map((part) => text(name, part)).join('');
    else if (name === 'value_base64') entry.value = base64(name, field);
    else if (name !== 'lease') throw invalid(field, `unknown field "${name}"`);
    else if (/^[0-9a-f]{1,16}$/i.test(text(name, field))) entry.leased = /[^0]/.test(field.text);
    else throw invalid(field, '"lease" must be a lease ID in hexadecimal');
  });
  if (!names.has('value')) throw invalid(node, 'the entry has no "value"');
  return entry;
}

/** An entry of etcdctl or Consul. @param {Node} node @param {boolean} consul */
function encodedEntry(node, consul) {
  const entry = { line: node.line, key: '', value: '', leased: false };
  const names = object(node, (name, field) => {
    if (field.kind === 'null') return;
    if (name === 'key') entry.key = (consul ? text : base64)(name, field);
    if (name === 'value' || name === 'value_base64') entry.value = base64(name, field);
    if (name === 'lease') entry.leased = Number(digits(name, field)) !== 0;
    if (name === 'flags') digits(name, field);
    if (consul && name === 'value' && WORD.test(field.text) && !isUtf8(entry.value))
      throw invalid(field, '"value" looks like plain text, but must be Base64. If it is binary data, rename the field to "value_base64"');
  });
  if (consul && !(names.has('flags') && names.has('value'))) throw invalid(node, FORMATS);
  if (!names.has('value') && [...names].some((name) => !ETCD_FIELDS.includes(name)))
    throw invalid(node, 'the entry has an unknown field, and no "value"');
  return entry;
}

/** @param {Node} root */
function objectFile(root) {
  /** @type {KeyFile} */
  const file = { partial: false, entries: [] };
  let count = 0;
  const names = object(root, (name, field) => {
    if (name === 'keelson_export') {
      if (digits(name, field) !== '1') throw invalid(field, `export format ${field.text} needs a newer release of Keelson`);
    } else if (name === 'prefix') file.prefix = text(name, field);
    else if (name === 'prefix_base64') file.prefix = base64(name, field);
    else if (name === 'keys') file.entries = list(name, field).map(ownEntry);
    else if (name === 'kvs') file.entries = list(name, field).map((item) => encodedEntry(item, false));
    else if (name === 'count') count = Number(digits(name, field));
    else if (name !== 'header' && name !== 'more') throw invalid(field, `unknown field "${name}": ${FORMATS}`);
  });
  if (names.has('header') && !names.has('keys')) {
    if (file.entries.length > 0 && !file.entries.some(({ value }) => value))
      throw invalid(root, 'no key has a value, as in the output of --keys-only');
  } else if (!names.has('keelson_export') || !names.has('keys') || names.has('kvs')) throw invalid(root, FORMATS);
  return { ...file, partial: count > file.entries.length };
}

/** @param {Uint8Array} content */
export function parseImport(content) {
  const root = parseTree(decode(content));
  /** @type {KeyFile} */
  const file = root.kind === 'array' ? { partial: false, entries: root.items.map((item) => encodedEntry(item, true)) } : objectFile(root);
  const lines = new Map();
  for (const entry of file.entries) {
    if (!entry.key) throw invalid(entry, 'the entry has no "key", or an empty one');
    if (!entry.key.startsWith(file.prefix ?? '')) throw invalid(entry, "the key does not have the file's prefix");
    if (lines.has(entry.key)) throw invalid(entry, `the key is already on line ${lines.get(entry.key)}`);
    lines.set(entry.key, entry.line);
  }
  return file;
}
