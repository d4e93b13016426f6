// Saves and opens files on the user's machine.
import { size } from './format.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */

const CHUNK = 8192;

/** @param {Bytes} key names the file @param {string} extension @param {BlobPart} content */
export function download(key, extension, content) {
  const name = key.replace(/[^\w.-]+/g, '-').replace(/^[-.]+|-+$/g, '') || 'keys';
  const href = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: name.slice(-100) + extension }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/** @param {File} file @param {number} limit in bytes @param {string} otherwise the advice for a larger file */
export async function readFile(file, limit, otherwise) {
  if (file.size > limit) throw new Error(`The file has ${size(file.size)}, and the console accepts ${size(limit)}. ${otherwise}`);
  return new Uint8Array(await file.arrayBuffer());
}

/** @param {Uint8Array} array @returns {Bytes} */
export function bytesOfArray(array) {
  let bytes = '';
  for (let start = 0; start < array.length; start += CHUNK) bytes += String.fromCharCode(...array.subarray(start, start + CHUNK));
  return bytes;
}
