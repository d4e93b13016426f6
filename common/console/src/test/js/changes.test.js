// A busy member ends a response within a revision, and continues it in the next one.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';

// The gateway reads these when it is loaded.
Object.defineProperty(globalThis, 'location', { value: new URL('http://127.0.0.1/ui/') });
Object.defineProperty(globalThis, 'sessionStorage', { value: { getItem: () => null } });
const { readChanges } = await import('../../main/resources/dev/keelson/console/js/views/change-feed.js');

const page = (keys, more) => ({
  header: { revision: '7' },
  revisions: [{ revision: '7', keys: keys.map((key) => ({ key })), puts: String(keys.length) }],
  ...(more && { cursor: 'AA==', next_revision: '7' }),
});

describe('console.ChangesTest', () => {
  it('a revision lists the keys of all its responses, up to the limit', async (test) => {
    const pages = [page(['a'], true), page(['b', 'c'], true), page(['d'], false)];
    test.mock.method(globalThis, 'fetch', async () => Response.json(pages.shift()));

    const { rows } = await readChanges({ keys_per_revision: 3 }, 1, new AbortController().signal);

    assert.deepEqual(rows, [{ revision: '7', keys: [{ key: 'a' }, { key: 'b' }, { key: 'c' }], puts: '4', deletes: '0' }]);
  });
});
