// Numbers, sizes and times as the console prints them. 64-bit integers arrive as strings.

/** @typedef {string | number | bigint | undefined} Numeric */

const grouped = new Intl.NumberFormat('en-US');
const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
/** @type {[number, string][]} */
const PERIODS = [
  [86400, 'day'],
  [3600, 'hour'],
  [60, 'minute'],
];

/** For quantities only: revisions and IDs can exceed the precision of a number. @param {Numeric} value */
export const num = (value) => Number(value ?? 0);

/** @param {Numeric} value */
export const big = (value) => BigInt(value ?? 0);

/** @param {Numeric} value */
export const count = (value) => grouped.format(typeof value === 'number' ? Math.round(value) : big(value));

/** Without separators, so that it can be pasted into a command. @param {Numeric} revision */
export const rev = (revision) => String(big(revision));

/** @param {Numeric} value @param {string} noun @param {string} [nouns] */
export const plural = (value, noun, nouns = `${noun}s`) => `${count(value)} ${num(value) === 1 ? noun : nouns}`;

/** One decimal below ten. @param {Numeric} value */
export function rate(value) {
  const number = num(value);
  if (number > 0 && number < 0.05) return '<0.1';
  return number < 10 ? String(Number(number.toFixed(1))) : count(number);
}

/** @param {Numeric} bytes */
export function size(bytes) {
  const unit = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(1, num(bytes))) / 10));
  return `${unit ? rate(num(bytes) / 1024 ** unit) : count(num(bytes))} ${UNITS[unit]}`;
}

/** @param {Numeric} bytes */
export const growth = (bytes) => (num(bytes) ? `${num(bytes) > 0 ? '+' : '−'}${size(Math.abs(num(bytes)))}` : '0');

/** @param {number} millis */
export const latency = (millis) => (millis < 1000 ? `${rate(millis)} ms` : `${rate(millis / 1000)} s`);

/** @param {number} seconds */
export function duration(seconds) {
  const [length, name] = PERIODS.find(([period]) => seconds >= 2 * period) ?? [1, 'second'];
  return plural(Math.max(0, Math.floor(seconds / length)), name);
}

/** @param {Numeric} millis since the epoch */
export function ago(millis) {
  const seconds = (Date.now() - num(millis)) / 1000;
  return seconds < 1 ? 'just now' : `${duration(seconds)} ago`;
}

/** Local time, with the date unless it is today. @param {Numeric} millis since the epoch */
export function clock(millis) {
  const date = new Date(num(millis));
  const time = date.toLocaleTimeString('en-GB');
  if (date.toDateString() === new Date().toDateString()) return time;
  const year = date.getFullYear() === new Date().getFullYear() ? undefined : 'numeric';
  return `${date.toLocaleDateString('en-GB', { day: 'numeric', month: 'short', year })} ${time}`;
}

/** The ID of a member or cluster, as the commands print it. @param {Numeric} id */
export const hexId = (id) => big(id).toString(16);

/** The ID of a lease, which the commands pad to 16 characters. @param {Numeric} id */
export const leaseId = (id) => (big(id) < 0n ? `-${hexId(-big(id)).padStart(15, '0')}` : hexId(id).padStart(16, '0'));
