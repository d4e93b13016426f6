// Browsing and searching keys.
import assert from 'node:assert/strict';
import { base64 } from '../support/cluster.js';
import { CHECKOUT, SECRET, SECRET_TEXT, secret } from '../support/sample.js';

const item = (tab, name) => tab.page.getByRole('treeitem').filter({ has: tab.page.getByText(name, { exact: true }) });

export const scenarios = {
  async 'the tree leads to a decoded value and its differences'({ tab }) {
    await tab.go('#keys');
    for (const name of ['/registry/', 'deployments/', 'shop/', 'checkout']) await item(tab, name).click();
    await tab.sees('image: shop/checkout:2.19.1', '.code');
    await tab.sees('apps/v1 Deployment', '.title');
    await tab.sees('1 watcher', '.title');
    assert.equal(await tab.button('Edit').count(), 0);
    await tab.role('link', /Changed readyReplicas/).click();
    await tab.sees('replicas: 6', '.del');
    await tab.sees('replicas: 12', '.add');
    await tab.role('switch', 'Deleted keys').check();
    await tab.sees('coupons', '.gone');
    await tab.button('JSON').click();
    await tab.sees('"replicas": 12', '.add');
    await tab.assertAccessible();

    await tab.page.reload();
    await tab.sees('"replicas": 12', '.add');
    await tab.sees('checkout', '[aria-selected=true]');
  },

  async 'a Secret reaches the browser only after Reveal'({ tab, apiserver }) {
    const first = (await apiserver.get(SECRET)).mod_revision;
    await apiserver.put(SECRET, secret(`${SECRET_TEXT}-2`));
    const received = [];
    const record = (response) =>
      received.push(
        response.json().then(
          ({ content = '' }) => Buffer.from(content, 'base64').toString(),
          () => '',
        ),
      );
    tab.page.on('response', record);
    await tab.go(`#keys?key=${SECRET}&version=${first}&as=HEX`);
    await tab.sees('password: <masked>', '.code');
    await tab.sees('Wrote hidden data', '.history');
    await tab.sees('Masked data is not compared', '.value');
    assert.doesNotMatch(await tab.page.locator('.value header').textContent(), /\+0|Hex/);
    tab.page.off('response', record);
    const contents = (await Promise.all(received)).join();
    assert.match(contents, /masked/);
    assert.ok(!contents.includes(SECRET_TEXT) && !contents.includes(base64(SECRET_TEXT).slice(0, 20)));
    await tab.button('YAML').click();
    await tab.button('Reveal').click();
    await tab.sees(base64(SECRET_TEXT), '.del');

    await tab.button('Restore this version…').click();
    await tab.sees('bypasses the Kubernetes API server', 'dialog');
    await tab.sees('its changes are not shown', 'dialog');
    await tab.button('Restore').click();
    await tab.dialogClosed();
    assert.deepEqual((await apiserver.get(SECRET)).value, secret(SECRET_TEXT));
  },

  async 'a search without matches says what it has skipped'({ tab }) {
    await tab.go(`#keys?search=${SECRET_TEXT}`);
    await tab.sees(/No matches.*Masked values were not searched/, '.listing');
  },

  async 'the past is read-only'({ tab, root }) {
    const revision = await root.put('/past/key', 'before');
    await root.put('/past/key', 'after');
    await root.put('/past/later', '');
    await tab.go('#keys?root=/past/&key=/past/key');
    await item(tab, 'later').waitFor();
    await tab.button('As of now').click();
    await tab.field('Revision').fill(revision);
    await tab.button('Show').click();
    await tab.sees('before', '.code');
    await item(tab, 'later').waitFor({ state: 'detached' });
    assert.equal(await tab.button(/^(Edit|New key|Delete key)$/).count(), 0);
  },
};

export const extended = {
  async 'the tree and the search field work by keyboard'({ tab }) {
    await tab.go('#keys?root=/registry/namespaces');
    await item(tab, 'billing').waitFor();
    await tab.tabTo(tab.role('tree'));
    await tab.press('ArrowLeft');
    await item(tab, 'billing').waitFor({ state: 'detached' });
    await tab.press('ArrowRight');
    await item(tab, 'billing').waitFor();
    await tab.press('End', 'ArrowUp', 'Enter');
    await tab.sees('name: shop', '.code');
    await tab.press('/');
    await tab.page.keyboard.type(CHECKOUT);
    await tab.press('Enter');
    await tab.sees('name: checkout', '.code');
  },

  async 'a search can be stopped and continued'({ tab }) {
    await tab.page.route('**/inspect/search', () => {});
    await tab.go('#keys?search=pulled');
    await tab.button('Stop').click();
    await tab.sees('0 matches, incomplete');
    await tab.page.unroute('**/inspect/search');
    await tab.button('Continue').click();
    await tab.sees(/2\d\d matches(, incomplete)?(Continue)?$/, '.progress');
    if (await tab.button('Continue').count()) await tab.button('Continue').click();
    await tab.sees(/^240 matches$/, '.progress');
    await tab.page.locator('.hits a').first().click();
    await tab.sees('reason: Pulled', '.code');
  },

  async 'the last data stays until the first refresh after an outage'({ tab }) {
    await tab.go(`#keys?key=${CHECKOUT}`);
    await tab.sees('name: checkout', '.code');
    await tab.settled();
    const failed = tab.page.waitForEvent('requestfailed', (request) => request.url().endsWith('/versions'));
    let handle = (route) => route.abort();
    await tab.page.route('**/v3/**', (route) => handle(route));
    try {
      await failed;
      await tab.sees('does not respond', '.banner');
      handle = (route) => route.request().url().endsWith('/rights') && route.continue();
      await tab.sees('Live from', '.top');
      assert.doesNotMatch(await tab.page.locator('main').textContent(), /Loading failed/);
    } finally {
      await tab.page.unroute('**/v3/**');
    }
    tab.assertNoErrors(/net::ERR_FAILED/);
  },

  async 'a long level loads in pages'({ tab, root }) {
    await root.putAll(Array.from({ length: 201 }, (_, index) => [`/many/${1000 + index}`, '']));
    await tab.go('#keys?root=/many/');
    await item(tab, 'Show more').click();
    await item(tab, '1200').click();
    await tab.sees('The value is empty');
  },
};
