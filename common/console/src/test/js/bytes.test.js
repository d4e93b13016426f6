// Random keys survive the console's escapes and shell quoting unchanged. SEED repeats a run.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { describe, it } from 'node:test';
import { escaped, fromText, parentOf, prefixEnd, unescaped } from '../../main/resources/dev/keelson/console/js/core/bytes.js';
import { command, quote } from '../../main/resources/dev/keelson/console/js/core/shell.js';

const seed = Number(process.env.SEED ?? 1 + (Date.now() % 2147483646));
const PARTS = [
  '\\',
  'x41',
  'u{41}',
  "'",
  '"',
  '$(id)',
  '`id`',
  '!',
  '~',
  '=',
  '*',
  ' ',
  '\r\n',
  '/',
  '-',
  'é',
  '😀',
  '\u202e',
  '\ufeff',
  '\u{e0041}',
].map(fromText);

function randomKeys(count) {
  let state = seed;
  const below = (limit) => {
    state = (state * 48271) % 2147483647;
    return state % limit;
  };
  const part = () => (below(3) ? PARTS[below(PARTS.length)] : String.fromCharCode(below(256)));
  return Array.from({ length: count }, () => Array.from({ length: below(8) }, part).join(''));
}

describe('console.BytesTest', () => {
  it('escaped text has no hidden characters, and converts back to the same bytes', () => {
    for (const key of randomKeys(5000)) {
      assert.equal(unescaped(escaped(key)), key, `SEED=${seed}`);
      assert.doesNotMatch(escaped(key), /[\p{Cc}\p{Cf}]/u, `SEED=${seed}`);
    }
  });

  it('a shell passes a quoted key on unchanged', () => {
    const keys = randomKeys(500).filter((key) => !key.includes('\0'));
    const printed = execFileSync('bash', { input: `printf '%s\\0' ${keys.map(quote).join(' ')}` });
    assert.deepEqual(printed.toString('latin1').split('\0').slice(0, -1), keys, `SEED=${seed}`);
  });

  it('a key cannot become an option or be cut off', () => {
    assert.equal(command('undo', ['--yes/'], ['--to=5']), 'keelson undo --to=5 -- --yes/');
    assert.equal(command('undo', ['/a\0b/']), null);
  });

  it('prefixes end where etcd ends them', () => {
    assert.deepEqual(['/a/', 'a\xff\xff', '\xff', ''].map(prefixEnd), ['/a0', 'b', '\0', '\0']);
    assert.deepEqual(['/a/b', '/a/b/', '/a', 'a'].map(parentOf), ['/a/', '/a/', '/', '']);
  });
});
