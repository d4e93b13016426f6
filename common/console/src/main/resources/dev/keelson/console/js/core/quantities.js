// Reads sizes and counts as `keelson quota set` does: `1.5GiB`, `500MB`, `500k`.
import { count } from './format.js';

const NUMBER = String.raw`(\d{1,3}(?:[,_]\d{3}){1,6}|\d{1,19})(?:\.(\d{1,9}))? ?`;
const SIZE = new RegExp(`^${NUMBER}(?:([kmgtp])(i)?)?b?(?:/s)?$`);
const COUNT = new RegExp(`^${NUMBER}([km])?(?:/s)?$`);
const UNITS = ['', 'KiB', 'MiB', 'GiB', 'TiB'];

/** A limit, or undefined for an empty field. @param {string} text @param {{label: string, bytes?: boolean}} field @returns {Api.Int64 | undefined} */
export function parseLimit(text, { label, bytes }) {
  if (!text.trim()) return undefined;
  const [, whole, fraction = '', unit, binary] = (bytes ? SIZE : COUNT).exec(text.trim().toLowerCase()) ?? [];
  // Without a unit, "1.000" could mean one or a thousand.
  if (!whole || (fraction && !unit))
    throw new Error(`${label} must be a whole number, such as ${bytes ? '1GiB or 500MB' : '500 or 100k'}.`);
  const factor = (binary ? 1024n : 1000n) ** BigInt(unit ? 'kmgtp'.indexOf(unit) + 1 : 0);
  const limit = (BigInt(whole.replace(/[,_]/g, '') + fraction) * factor) / 10n ** BigInt(fraction.length);
  if (limit === 0n) throw new Error(`${label} must be at least 1. Leave the field empty for no limit.`);
  if (limit >= 2n ** 63n) throw new Error(`${label} must be less than ${count(2n ** 63n)}.`);
  return String(limit);
}

/** The largest unit that represents the limit exactly. @param {string | undefined} limit @param {boolean} [bytes] */
export function limitText(limit, bytes) {
  if (!limit || !bytes) return limit ?? '';
  const unit = UNITS.findLastIndex((_, power) => BigInt(limit) % 1024n ** BigInt(power) === 0n);
  return `${BigInt(limit) / 1024n ** BigInt(unit)}${UNITS[unit]}`;
}
