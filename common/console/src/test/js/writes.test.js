// A failed write is reported as uncertain exactly if it may have been applied.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';

// The gateway reads these when it is loaded.
Object.defineProperty(globalThis, 'location', { value: new URL('http://127.0.0.1/ui/') });
Object.defineProperty(globalThis, 'sessionStorage', { value: { getItem: () => null } });
const { deleteIfUnchanged } = await import('../../main/resources/dev/keelson/console/js/core/writes.js');

const status = (code, message) => JSON.stringify({ code, message });

const FAILURES = [
  [true, 503, status(14, 'etcdserver: request timed out')],
  [true, 429, status(8, 'etcdserver: mvcc: database space exceeded')],
  [true, 500, status(13, 'internal error')],
  [true, 499, status(1, 'context canceled')],
  [true, 500, '<html>Error page of a proxy</html>'],
  [true, 502, 'Bad Gateway'],
  [false, 503, status(14, 'etcdserver: too many requests at the moment, try again')],
  [false, 429, status(8, 'etcdserver: too many requests')],
  [false, 429, status(8, 'etcdserver: prefix quota exceeded')],
  [false, 403, status(7, 'etcdserver: permission denied')],
];

describe('console.WritesTest', () => {
  for (const [uncertain, httpStatus, body] of FAILURES) {
    it(`${body} is ${uncertain ? 'uncertain' : 'definite'}`, async (test) => {
      test.mock.method(globalThis, 'fetch', async () => new Response(body, { status: httpStatus }));
      await assert.rejects(deleteIfUnchanged('/key', '2'), (error) => error.message.includes('may or may not') === uncertain);
    });
  }
});
