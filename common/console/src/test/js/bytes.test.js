// Random keys and values survive the console's escapes, editor and shell quoting unchanged.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { describe, it } from 'node:test';
import { escaped, fromText, parentOf, prefixEnd, unescaped } from '../../main/resources/dev/keelson/console/js/core/bytes.js';
import { addressed, command, quote } from '../../main/resources/dev/keelson/console/js/core/shell.js';
import { bytesOf, draftText } from '../../main/resources/dev/keelson/console/js/keys/draft-text.js';
import { textEdit } from './support/edits.js';
import { seeded, volume } from './support/random.js';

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

function randomKeys(random, count) {
  const part = () => (random.below(3) ? random.pick(PARTS) : String.fromCharCode(random.below(256)));
  return Array.from({ length: count }, () => random.some(8, part).join(''));
}

const itSeeded = (name, test) => it(name, () => seeded(name, test));

describe('console.BytesTest', () => {
  itSeeded('escaped text has no hidden characters, and converts back to the same bytes', (random) => {
    for (const key of randomKeys(random, 5000)) {
      assert.equal(unescaped(escaped(key)), key);
      assert.doesNotMatch(escaped(key), /[\p{Cc}\p{Cf}]/u);
    }
  });

  itSeeded('a shell passes a quoted key on unchanged', (random) => {
    const keys = [...randomKeys(random, 500).filter((key) => !key.includes('\0')), '-\n\n'];
    const printed = execFileSync('sh', { input: `printf '%s\\0' ${keys.map(quote).join(' ')}` });
    assert.deepEqual(printed.toString('latin1').split('\0').slice(0, -1), keys);
  });

  itSeeded('an edit stores the typed text, and keeps the line breaks', (random) => {
    for (let round = 0; round < volume(2000, 20_000); round++) {
      const { stored, typed, expected } = textEdit(random);
      const source = stored.toString('latin1');
      assert.equal(bytesOf({ ...draftText(source, false), text: typed }), expected.toString('latin1'));
      for (const escapes of [false, true]) assert.equal(bytesOf(draftText(source, escapes)), source);
    }
  });

  it('a key cannot become an option or be cut off', () => {
    assert.equal(command('undo', ['--yes/'], ['--to=5']), 'keelson undo --to=5 -- --yes/');
    assert.equal(command('undo', ['/a\0b/']), null);
    assert.equal(addressed("keelson du --endpoints=a:1 -- '-x -- y/'", ['--endpoints=b:2']), "keelson du --endpoints=b:2 -- '-x -- y/'");
  });

  it('prefixes end where etcd ends them', () => {
    assert.deepEqual(['/a/', 'a\xff\xff', '\xff', ''].map(prefixEnd), ['/a0', 'b', '\0', '\0']);
    assert.deepEqual(['/a/b', '/a/b/', '/a', 'a'].map(parentOf), ['/a/', '/a/', '/', '']);
  });
});
