// Keys and values are bytes. The console holds them as strings with one character per byte, which
// compare, slice and index in the same way as in the store.

/** @typedef {string} Bytes */
/** @typedef {{text: string, escaped: boolean}} Piece */

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

// A run of well-formed UTF-8, or else one byte.
const UTF8 =
  /((?:[^\x80-\xff]|[\xc2-\xdf][\x80-\xbf]|(?:\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef][\x80-\xbf])[\x80-\xbf]|(?:\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf]|\xf4[\x80-\x8f])[\x80-\xbf]{2}){1,4096})|./gs;

// Control, direction and invisible characters, and spaces that look like the ordinary one.
const HIDDEN = /((?! )[\p{Cc}\p{Cf}\p{Cs}\p{Z}\p{Default_Ignorable_Code_Point}])/u;
const ESCAPE = /\\x([0-9a-f]{2})|\\u\{([0-9a-f]{1,5})\}/i;

/** @param {string | undefined} base64 @returns {Bytes} */
export const fromBase64 = (base64) => atob(base64 ?? '');

/** @param {Bytes} bytes */
export const toBase64 = (bytes) => btoa(bytes);

/** @param {string} text @returns {Bytes} */
export const fromText = (text) => Array.from(encoder.encode(text), (byte) => String.fromCharCode(byte)).join('');

/** Replaces invalid UTF-8, so the result is only for display. @param {Bytes} bytes */
export const toText = (bytes) => decoder.decode(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)));

/** @param {Bytes} byte */
export const hexByte = (byte) => byte.charCodeAt(0).toString(16).padStart(2, '0');

/**
 * Splits text into what can be shown as it is, and escapes for hidden characters.
 * @param {string} text
 * @param {string} [kept] hidden characters that need no escape, such as a line feed
 * @returns {Piece[]}
 */
export function textPieces(text, kept = '') {
  return text.split(HIDDEN).flatMap(
    /** @returns {Piece[]} */ (part, index) => {
      if (index % 2 === 0 || kept.includes(part)) return part ? [{ text: part, escaped: false }] : [];
      const code = part.codePointAt(0) ?? 0;
      return [{ text: code < 0x80 ? `\\x${hexByte(part)}` : `\\u{${code.toString(16)}}`, escaped: true }];
    },
  );
}

/** Like textPieces, and also escapes invalid UTF-8. @param {Bytes} bytes @param {string} [kept] @returns {Piece[]} */
export function bytePieces(bytes, kept) {
  return [...bytes.matchAll(UTF8)].flatMap(([all, valid]) =>
    valid ? textPieces(toText(valid), kept) : [{ text: `\\x${hexByte(all)}`, escaped: true }],
  );
}

/** @param {Bytes} bytes */
export const isUtf8 = (bytes) => [...bytes.matchAll(UTF8)].every(([, valid]) => valid);

/** Whether the bytes are text that needs no escapes. @param {Bytes} bytes @param {string} [kept] */
export const isPlain = (bytes, kept) => bytePieces(bytes, kept).every((piece) => !piece.escaped);

/** Text for an input field, from which `unescaped` returns the same bytes. @param {Bytes} bytes @param {string} [kept] */
export function escaped(bytes, kept) {
  // A backslash that would be read as the start of an escape becomes an escape itself.
  return bytes
    .split(/\\(?=x[0-9a-f]{2}|u\{[0-9a-f]{1,5}\})/i)
    .map((part) =>
      bytePieces(part, kept)
        .map((piece) => piece.text)
        .join(''),
    )
    .join('\\x5c');
}

/** Reads `\xNN` as a byte, `\u{N}` as a character, and everything else as UTF-8. @param {string} text @returns {Bytes} */
export function unescaped(text) {
  return fromText(text).replace(new RegExp(ESCAPE, 'gi'), (_, byte, code) =>
    byte ? String.fromCharCode(Number.parseInt(byte, 16)) : fromText(String.fromCodePoint(Number.parseInt(code, 16))),
  );
}

/** The first key after all keys with the prefix, or etcd's `\0` for "no end". @param {Bytes} prefix @returns {Bytes} */
export function prefixEnd(prefix) {
  const stem = prefix.replace(/\xff+$/, '');
  return stem ? stem.slice(0, -1) + String.fromCharCode(stem.charCodeAt(stem.length - 1) + 1) : '\0';
}

/** The prefix that contains a key or prefix, up to its last slash. @param {Bytes} key @returns {Bytes} */
export const parentOf = (key) => key.slice(0, key.slice(0, -1).lastIndexOf('/') + 1);
