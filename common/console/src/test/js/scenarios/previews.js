// For random values and edits, the store holds what the dialog has shown: bytes, lease and limits.
import assert from 'node:assert/strict';
import { binaryEdit, textEdit } from '../support/edits.js';
import { seeded, volume } from '../support/random.js';

const LIMITS = {
  Size: 'max_bytes',
  Keys: 'max_keys',
  'Writes per second': 'writes_per_second',
  'Bytes read per second': 'read_bytes_per_second',
};

const grant = async (root) => (await root.call('lease/grant', { TTL: 3600 })).ID;

/** Highlighted escapes stand for a byte or a character, and all other text for itself. */
function pieceBytes({ text, escape: isEscape }) {
  if (!isEscape) return Buffer.from(text);
  return text[1] === 'x' ? Buffer.from(text.slice(2), 'hex') : Buffer.from(String.fromCodePoint(Number.parseInt(text.slice(3), 16)));
}

/** The value and lease as a reader of the dialog understands them. */
async function shown(tab) {
  await tab.sees('New size', 'dialog');
  const lines = await tab.page
    .locator('dialog .line:not(.del) .stored')
    .evaluateAll((all) =>
      all.map((line) =>
        [...line.childNodes]
          .flatMap((node) => (node.nodeName === 'MARK' ? [...node.childNodes] : node))
          .map((node) => ({ text: node.textContent, escape: node.className === 'escape' })),
      ),
    );
  const [size, lease] = await tab.page.locator('dialog .facts dd').allTextContents();
  const value = Buffer.concat(lines.flatMap((pieces) => [...pieces.map(pieceBytes), Buffer.from('\n')]));
  // Only the size shows whether the last line has a line feed.
  const length = Number.parseInt(size, 10);
  assert.ok(length === value.length || length === value.length - 1, `${size} for lines of ${value.length} bytes`);
  return { value: value.subarray(0, length), lease: lease === 'None' ? undefined : String(BigInt(`0x${lease}`)) };
}

async function confirm({ tab, root }, button, key, expected) {
  const preview = await shown(tab);
  await tab.button(button).click();
  await tab.dialogClosed();
  const { value, lease } = await root.get(key);
  assert.deepEqual({ value, lease }, preview, `${key} differs from the preview`);
  assert.deepEqual({ value, lease }, expected, `${key} differs from the intention`);
}

/** What happens to a leased key during an edit. Each returns the lease that the edit should have. */
const INTERFERENCE = {
  none: undefined,
  async 'lease ends'(root, _, lease) {
    await root.call('lease/revoke', { ID: lease });
  },
  async deleted(root, key, lease) {
    await root.delete(key);
    return lease;
  },
  async 'taken over'(root, key) {
    const other = await grant(root);
    await root.put(key, 'theirs', other);
    return other;
  },
};

async function edit(world, key, { stored, typed, appended, expected }, lease, interference) {
  const { tab, root } = world;
  await root.put(key, stored, lease);
  await tab.go(`#keys?root=${key}&key=${key}`);
  await tab.button('Edit').click();
  await tab.field('Draft').fill(typed ?? (await tab.field('Draft').inputValue()) + appended);
  await tab.button('Review and save…').click();
  if (!INTERFERENCE[interference]) return confirm(world, 'Save', key, { value: expected, lease });
  const after = await INTERFERENCE[interference](root, key, lease);
  await tab.button('Save').click();
  await tab.button('Overwrite').waitFor();
  if (!after) await tab.sees('will not expire', 'dialog');
  return confirm(world, 'Overwrite', key, { value: expected, lease: after });
}

/** The lease of the old version, and what has replaced that version. */
const RESTORES = [
  ['none', 'leased'],
  ['alive', 'permanent'],
  ['alive', 'leased'],
  ['alive', 'same lease'],
  ['alive', 'deleted'],
  ['ended', 'leased'],
  ['ends late', 'permanent'],
];

async function restore(world, key, [value, replacement], [own, current]) {
  const { tab, root } = world;
  const lease = own === 'none' ? undefined : await grant(root);
  const revision = await root.put(key, value, lease);
  if (current === 'deleted') await root.delete(key);
  else await root.put(key, replacement, { leased: await grant(root), 'same lease': lease }[current]);
  if (own === 'ended') await root.call('lease/revoke', { ID: lease });
  await tab.go(`#keys?root=${key}&key=${key}&version=${revision}`);
  await tab.button('Restore this version…').click();
  if (own === 'ends late') {
    await tab.sees('is attached to lease', 'dialog');
    await root.call('lease/revoke', { ID: lease });
    await tab.button('Restore').click();
    await tab.sees('Nothing was restored', 'dialog');
  }
  if (own !== 'alive') await tab.sees('will not expire', 'dialog');
  await confirm(world, 'Restore', key, { value, lease: own === 'alive' ? lease : undefined });
  tab.assertNoErrors(/status of 404 .*kv\/txn/);
}

const storedRule = async (root, pattern) =>
  (await root.call('keelson/quota/list')).quotas?.find(({ rule }) => rule.pattern === pattern)?.rule;

async function shownLimits(tab) {
  const preview = tab.role('group', 'Preview');
  await preview.waitFor();
  const rows = await preview
    .locator('tbody tr')
    .evaluateAll((all) => all.map((row) => [...row.cells].map((cell) => cell.textContent.trim())));
  const limit = (text) => String(Number.parseInt(text, 10) * 1024 ** ['', 'KiB', 'MiB'].indexOf(text.replace(/^\d+/, '')));
  const limits = rows.filter((row) => row[2] !== 'No limit').map(([label, , text]) => [LIMITS[label], limit(text)]);
  return { ...Object.fromEntries(limits), ...((await preview.textContent()).includes('only warns') && { warn_only: true }) };
}

async function changeQuota({ tab, root }, pattern, random) {
  const amount = () => String((1 + random.below(1000)) * random.pick([1, 1024]));
  const [kept, ...others] = random.pick([Object.keys(LIMITS), Object.keys(LIMITS).reverse()]);
  const limits = Object.fromEntries([kept, ...others.filter(() => random.below(2))].map((label) => [LIMITS[label], amount()]));
  if (random.below(2)) limits.warn_only = true;
  await root.call('keelson/quota/set', { rule: { pattern, ...limits } });
  const typesPrefix = random.below(2);
  await tab.go(typesPrefix ? '#usage' : `#usage?prefix=${pattern}`);
  await tab.button('Set a quota…').click();
  if (typesPrefix) await tab.field('Prefix').fill(pattern);
  await tab.role('group', 'Preview').waitFor();
  for (const label of others.filter(() => random.below(3))) {
    const text = random.below(3) ? amount() : '';
    await tab.field(label).fill(text);
    if (text) limits[LIMITS[label]] = text;
    else delete limits[LIMITS[label]];
  }
  const preview = await shownLimits(tab);
  await tab.button('Set quota').click();
  await tab.dialogClosed();
  const rule = await storedRule(root, pattern);
  await root.call('keelson/quota/delete', { pattern });
  assert.deepEqual(rule, { pattern, ...preview }, 'the quota differs from the preview');
  assert.deepEqual(rule, { pattern, ...limits }, 'the quota differs from the intention');
}

export const scenarios = {
  'an edit stores the bytes and the lease of its review': (world) =>
    seeded('edits', async (random) => {
      const sample = {
        stored: 'a=1\r\n',
        typed: 'a=1\ndir=C:\\tools\\x64\\bin\n',
        expected: Buffer.from('a=1\r\ndir=C:\\tools\\x64\\bin\r\n'),
      };
      await edit(world, '/previews/sample', sample, undefined, 'none');
      const kinds = Object.keys(INTERFERENCE);
      for (let round = 0; round < volume(6, 24); round++) {
        const change = round % 3 === 2 ? binaryEdit(random) : textEdit(random);
        await edit(world, `/previews/edit${round}.`, change, await grant(world.root), kinds[round % kinds.length]);
      }
    }),

  'a restore stores the bytes and the lease of its preview': (world) =>
    seeded('restores', async (random) => {
      for (let round = 0; round < RESTORES.length * volume(1, 3); round++) {
        const { stored, expected } = random.pick([textEdit, binaryEdit])(random);
        await restore(world, `/previews/restore${round}.`, [stored, expected], RESTORES[round % RESTORES.length]);
      }
    }),

  'a quota has the limits of its preview': (world) =>
    seeded('quotas', async (random) => {
      for (let round = 0; round < volume(3, 12); round++) await changeQuota(world, `/previews/quota${round}/`, random);
    }),

  async 'a limit of 0 is refused, and a limit that somebody has just added is kept'({ tab, root }) {
    const pattern = '/previews/jobs/';
    await root.call('keelson/quota/set', { rule: { pattern, max_keys: 50 } });
    await tab.go(`#usage?prefix=${pattern}`);
    await tab.button('Set a quota…').click();
    await tab.field('Writes per second').fill('0');
    await tab.sees('must be at least 1', 'dialog');
    assert.ok(await tab.button('Set quota').isDisabled());
    await tab.field('Writes per second').fill('5');
    await root.call('keelson/quota/set', { rule: { pattern, max_keys: 50, max_bytes: 2048 } });
    await tab.button('Set quota').click();
    await tab.sees(/2KiB.*Nothing was saved/s, 'dialog');
    await tab.assertAccessible();
    await tab.button('Set quota').click();
    await tab.dialogClosed();
    assert.deepEqual(await storedRule(root, pattern), { pattern, max_bytes: '2048', max_keys: '50', writes_per_second: '5' });
    await root.call('keelson/quota/delete', { pattern });
  },

  async 'a changed client quota keeps its client and mode, and a new one expires'({ tab, root }) {
    const client = { name: 'previews', address: '127.0.0.9' };
    const storedRules = async () => (await root.call('keelson/quota/list')).client_quotas.map(({ rule }) => rule);
    const change = async () => {
      await tab
        .role('row', /previews/)
        .getByRole('button', { name: 'Change…' })
        .click();
      await tab.sees('This replaces the current quota', 'dialog');
    };
    const save = async () => {
      await tab.button('Limit client').click();
      await tab.dialogClosed();
    };
    await root.call('keelson/quota/set', { rule: { client, writes_per_second: 5, warn_only: true } });
    await tab.go('#usage');
    await change();
    await tab.field('Writes per second').fill('7');
    await tab.sees('7 writes/s · warn only for', 'dialog');
    await save();
    assert.deepEqual(
      (await storedRules()).map((rule) => [rule.client, rule.writes_per_second, rule.warn_only, rule.expires_millis]),
      [[client, '7', true, undefined]],
    );

    await change();
    await tab.button('Block').click();
    await tab.sees('Blocked for', 'dialog');
    await tab.button('Limit the rate').click();
    await tab.button('Unchanged').click();
    await tab.button('By name').click();
    await save();
    const rules = await storedRules();
    for (const rule of rules) await root.call('keelson/quota/delete', { client: rule.client });
    const added = rules.find((rule) => !rule.client.address);
    assert.equal(added.expires_millis - added.set_millis, 3_600_000);
  },

  async 'a masked version is restored with its data, not with the mask'({ tab, root }) {
    const key = '/registry/secrets/restored';
    const revision = await root.put(key, 'first secret');
    await root.put(key, 'second');
    await tab.go(`#keys?root=${key}&key=${key}&version=${revision}`);
    await tab.button('Restore this version…').click();
    await tab.sees('12 bytes', 'dialog');
    assert.doesNotMatch(await tab.page.locator('dialog').textContent(), /first secret/);
    await tab.button('Restore').click();
    await tab.dialogClosed();
    assert.equal((await root.get(key)).value.toString(), 'first secret');
  },

  async 'a page writes nothing after its address has changed to another cluster'({ tab, root }) {
    await root.put('/previews/kept', 'value');
    await tab.go('#keys?root=/previews/kept&key=/previews/kept');
    await tab.button('Delete key').click();
    // For the member, this is the request of a page that shows another cluster.
    const name = 'grpc-metadata-keelson-cluster-id';
    await tab.page.route('**/v3/**', (route) => {
      const headers = route.request().headers();
      return route.continue({ headers: { ...headers, ...(headers[name] && { [name]: '1' }) } });
    });
    try {
      await tab.button('Delete').click();
      await tab.sees('leads to another cluster', 'dialog');
      await tab.sees('leads to another cluster', '.banner');
    } finally {
      await tab.page.unroute('**/v3/**');
    }
    assert.ok(await root.get('/previews/kept'));
    await tab.page.goto(`${tab.url}/ui/?cluster=1`);
    await tab.sees('leads to another cluster', '.entrance');
    await tab.page.reload();
    await tab.sees('Live from', '.top');
    tab.assertNoErrors(/status of 400 /);
  },

  async 'a page names the cause when keelson ui refuses another cluster'({ tab }) {
    const message = 'no member responds: 127.0.0.1:1: the endpoint belongs to another cluster than c1';
    await tab.go('#overview');
    await tab.page.route('**/v3/**', (route) => route.fulfill({ status: 502, json: { code: 14, message } }));
    try {
      await tab.sees('keelson ui reaches only another cluster', '.banner');
      await tab.page.reload();
      await tab.sees('start keelson ui again', '.entrance');
    } finally {
      await tab.page.unroute('**/v3/**');
    }
    await tab.page.reload();
    await tab.sees('Live from', '.top');
    tab.assertNoErrors(/status of 502 /);
  },
};
