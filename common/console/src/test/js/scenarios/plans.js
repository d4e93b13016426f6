// The page undoes, exports and imports exactly as the commands do.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { Tab } from '../support/browser.js';
import { base64, keelson } from '../support/cluster.js';
import { seeded, volume } from '../support/random.js';

const PIECES = ['a', '/', '\n', '\r\n', '"', '\\', 'é', '\u202e', '\u{1f600}', '\x7f', '\0', Buffer.of(0xff)];

const range = (prefix) => ({ key: base64(prefix), range_end: base64(`${prefix.slice(0, -1)}0`) });

const stored = async (root, prefix, revision) =>
  ((await root.call('kv/range', { ...range(prefix), revision })).kvs ?? []).map(({ key, value, lease }) => [
    atob(key).slice(prefix.length),
    value,
    lease,
  ]);

async function shownPlan(tab) {
  await tab.sees(/This changes|Nothing to write/, 'dialog');
  const steps = await tab.page
    .locator('dialog .plan li')
    .evaluateAll((all) => all.map((row) => `${row.closest('.plan').dataset.action} ${row.textContent}`));
  return steps.sort();
}

async function openLeasesInNewTab(tab) {
  const link = tab.role('navigation').getByRole('link', { name: 'Leases' });
  const [page] = await Promise.all([tab.page.context().waitForEvent('page'), link.click({ modifiers: ['Control'] })]);
  const opened = new Tab(page, tab.url);
  await page.waitForLoadState();
  return opened;
}

/** The screenshot of a failure shows only the first tab. */
async function assertShowsLeases(opened) {
  try {
    await opened.page.waitForFunction(() => sessionStorage.getItem('token') && document.querySelector('.app'));
    await opened.role('heading', 'All leases').waitFor();
  } catch (error) {
    const text = await opened.page.locator('body').textContent();
    assert.fail(`The new tab shows ${JSON.stringify(text)}, with the errors [${opened.errors}]: ${error.message}`);
  }
  await opened.page.close();
}

/** Writes one random revision, and returns it if a key has changed. */
async function writeAny(random, root, prefix, leases) {
  const operations = new Map();
  for (let left = 1 + random.below(5); left > 0; left--) {
    const lease = random.below(3) ? undefined : random.pick(leases);
    const key = base64(prefix + (lease && random.below(3) === 0 ? `lock/${BigInt(lease).toString(16)}` : random.below(6)));
    operations.set(
      key,
      random.below(3) ? { request_put: { key, value: base64(`v${random.below(3)}`), lease } } : { request_delete_range: { key } },
    );
  }
  const success = random.below(5) ? [...operations.values()] : [{ request_delete_range: range(prefix) }];
  const before = (await root.call('kv/range', range(prefix))).header.revision;
  const { revision } = (await root.call('kv/txn', { success })).header;
  return revision === before ? undefined : revision;
}

async function undoLikeTheCommand({ tab, root }, random, prefix) {
  const leases = await Promise.all([0, 1].map(async () => (await root.call('lease/grant', { TTL: 3600 })).ID));
  const revisions = [await root.put(`${prefix}0`, 'first')];
  for (let left = 8; left > 0; left--) revisions.push(await writeAny(random, root, prefix, leases));
  if (random.below(2)) await root.call('lease/revoke', { ID: leases[0] });
  const revision = random.pick(revisions.filter(Boolean).slice(-4));
  const includeLeased = random.below(2) === 0;
  const { stdout } = await keelson(root.url, 'undo', revision, '--dry-run', '-w', 'json', `--include-leased=${includeLeased}`);
  const { plan } = JSON.parse(stdout);
  await tab.go(`#changes?undo=${revision}`);
  if (includeLeased) await tab.role('switch', 'Also change keys of live leases').check();
  assert.deepEqual(await shownPlan(tab), plan.map(({ action, key }) => `${action} ${key}`).sort());

  const written = plan.filter(({ action }) => /restore|overwrite|delete/.test(action)).map(({ key }) => key.slice(prefix.length));
  if (written.length === 0) return;
  // Another client changes a planned key, perhaps without leaving a trace of it.
  if (random.below(2))
    await root
      .put(prefix + written[0], 'theirs')
      .then(() => random.below(2) && root.delete(prefix + written[0]))
      .then(() => written.shift());
  const [earlier, now] = [await stored(root, prefix, revision - 1), await stored(root, prefix)];
  await tab.button('Undo').click();
  await tab.sees('Done:', 'dialog');
  const expected = [...earlier.filter(([key]) => written.includes(key)), ...now.filter(([key]) => !written.includes(key))];
  assert.deepEqual((await stored(root, prefix)).sort(), expected.sort());
}

async function importFile(tab, prefix, buffer) {
  await tab.go(`#keys?root=${prefix}&prefix=${prefix}`);
  await tab.button('Import keys').click();
  await tab.page.locator('dialog input[type=file]').setInputFiles({ name: 'keys.json', mimeType: 'application/json', buffer });
}

export const scenarios = {
  'undo in the page has the plan of the command, and keeps newer changes': (world) =>
    seeded('undo', async (random) => {
      for (let round = 0; round < volume(5, 40); round++) await undoLikeTheCommand(world, random, `/undone/${round}/`);
    }),

  'the page exports the file of the command, and imports it to another prefix': ({ tab, root }) =>
    seeded('transfer', async (random) => {
      const anyBytes = (limit) => Buffer.concat(random.some(limit, () => Buffer.from(random.pick(PIECES))));
      for (let left = 30; left > 0; left--) await root.put(Buffer.concat([Buffer.from('/exported/'), anyBytes(4)]), anyBytes(8));
      await root.put('/imported/extra-key', 'pruned');
      await tab.go('#keys?root=/exported/&prefix=/exported/');
      await tab.button('Export…').click();
      const [download] = await Promise.all([tab.page.waitForEvent('download'), tab.button('Download').click()]);
      const text = await readFile(await download.path(), 'utf8');
      assert.equal(text, (await keelson(root.url, 'export', '/exported/')).stdout);

      await importFile(tab, '/imported/', Buffer.from(text.slice(0, -4)));
      await tab.sees('not valid JSON, or is incomplete', 'dialog');
      await importFile(tab, '/imported/', Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, random.pick(['utf8', 'utf16le'])));
      await tab.sees('Nothing to write', 'dialog');
      await tab.role('textbox', /Destination prefix/).fill('/imported/');
      await tab.role('switch', /Also delete/).check();
      await tab.sees('/imported/extra-key', '[data-action=delete]');
      await tab.button('Import').click();
      await tab.sees('Done:', 'dialog');
      assert.deepEqual(await stored(root, '/imported/'), await stored(root, '/exported/'));
    }),

  async 'an undo skips a key whose lease has ended since the plan'({ tab, root }) {
    const { ID } = await root.call('lease/grant', { TTL: 3600 });
    await root.call('kv/put', { key: base64('/ending/leased'), lease: ID });
    await root.put('/ending/plain', 'v');
    const { revision } = (await root.call('kv/deleterange', range('/ending/'))).header;
    await tab.go(`#changes?undo=${revision}`);
    await tab.sees('This changes 2 keys', 'dialog');
    await root.call('lease/revoke', { ID });
    await tab.button('Undo').click();
    await tab.sees('Done: 1 key changed', 'dialog');
    await tab.sees('/ending/leased', '[data-action=lease_ended]');
    tab.assertNoErrors(/status of 404 /);
    assert.deepEqual(await stored(root, '/ending/'), [['plain', base64('v'), undefined]]);
  },

  async 'an undo that exceeds one transaction is written in several'({ tab, root }) {
    await root.putAll(Array.from({ length: 4100 }, (_, index) => [`/many/${index}`, 'v'.repeat(300)]));
    const before = await stored(root, '/many/');
    const { revision } = (await root.call('kv/deleterange', range('/many/'))).header;
    await tab.go(`#changes?undo=${revision}`);
    await tab.sees('4,100 keys in 2 transactions', 'dialog');
    // The plan now has the only copy of the values, and the response to the second transaction is lost.
    await root.put('/compacted', '');
    await root.call('kv/compaction', { revision: await root.put('/compacted', '') });
    let transactions = 0;
    await tab.page.route('**/kv/txn', async (route) => (++transactions === 2 ? route.fetch().then(() => route.abort()) : route.continue()));
    await tab.button('Undo').click();
    await tab.sees(/Stopped: [\d,]+ keys changed.*may or may not/s, 'dialog');
    await tab.page.unrouteAll({ behavior: 'wait' });
    await tab.button('Retry').click();
    await tab.sees(/Done: 4,100 keys changed\..*compacted after the plan/s, 'dialog');
    tab.assertNoErrors(/ERR_FAILED/);
    assert.deepEqual(await stored(root, '/many/'), before);
    await tab.go('#keys?root=/many/&key=/many/2900');
    await tab.sees('2900', '[role=treeitem][aria-selected=true]');
    await root.call('kv/deleterange', range('/many/'));
  },

  async 'a value is formatted, copied, downloaded and uploaded with its exact bytes'({ tab, root }) {
    const compact = '{"id":12345678901234567890,"list":[],"text":"a, {b}","n":1.0}';
    await root.put('/edited/json', compact);
    await tab.go('#keys?root=/edited/&key=/edited/json');
    await tab.button('Edit').click();
    await tab.button('Format').click();
    assert.equal(
      await tab.field('Draft').inputValue(),
      '{\n  "id": 12345678901234567890,\n  "list": [],\n  "text": "a, {b}",\n  "n": 1.0\n}',
    );
    await tab.button('Compact').click();
    assert.equal(await tab.field('Draft').inputValue(), compact);
    await tab.field('Draft').fill(compact.slice(0, -1));
    await tab.sees('Invalid JSON', '.value footer');
    await tab.field('Draft').fill(compact.replace('1.0', '2.0'));
    await tab.button('Review and save…').click();
    await tab.sees('New size', 'dialog');
    assert.deepEqual(await tab.page.locator('dialog mark').allTextContents(), ['1', '2']);
    await tab.button('Back to draft').click();
    await tab.button('Discard').click();

    for (const buffer of [Buffer.from('a: 1\r\n\nb: 2\n'), Buffer.of(0xff, 0, 13, 10)]) {
      await tab.page.locator('.value input[type=file]').setInputFiles({ name: 'value', mimeType: 'text/plain', buffer });
      await tab.button('Review and save…').click();
      await tab.button('Save').click();
      await tab.sees(`Size${buffer.length} B`, '.title');
      await tab.sees(buffer[0] === 0xff ? 'Binary data' : 'Stored as text', '.value footer');
      const [download] = await Promise.all([tab.page.waitForEvent('download'), tab.button('Download value').click()]);
      assert.deepEqual([(await root.get('/edited/json')).value, await readFile(await download.path())], [buffer, buffer]);
      if (buffer[0] === 0xff) continue;
      await tab.button('Copy value').click();
      await tab.sees('Copied', '.toast');
      assert.equal(await tab.page.evaluate(() => navigator.clipboard.readText()), buffer.toString());
    }
  },

  async 'a link that opens a new tab needs no second sign-in'({ tab }) {
    await tab.go('#overview');
    await assertShowsLeases(await openLeasesInNewTab(tab));
  },

  async 'a new tab accepts credentials that arrive late'({ tab }) {
    await tab.go('#overview');
    await tab.page.evaluate(() => {
      const send = BroadcastChannel.prototype.postMessage;
      window.held = new Promise((resolve) => {
        BroadcastChannel.prototype.postMessage = function (message) {
          BroadcastChannel.prototype.postMessage = send;
          resolve({ send: () => send.call(this, message) });
        };
      });
    });
    const opened = await openLeasesInNewTab(tab);
    await opened.field('Password').waitFor();
    await tab.page.evaluate(async () => (await window.held).send());
    await assertShowsLeases(opened);
  },
};
