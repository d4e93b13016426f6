// Signing in, what a user without the root role sees, and what a page of another origin can do.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { Tab } from '../support/browser.js';
import { base64, Client, PASSWORD } from '../support/cluster.js';

/** Runs in a page: sends a write that needs no preflight, and reports whether a read succeeds. */
async function writeAndRead([url, body]) {
  await fetch(`${url}/v3/kv/put`, { method: 'POST', mode: 'no-cors', body });
  return fetch(`${url}/v3/keelson/inspect/children`, { method: 'POST', body: '{}' }).then(
    (response) => response.ok,
    () => false,
  );
}

export const scenarios = {
  async 'a restricted user sees only their keys, and keeps a draft when the token expires'({ browser, root, tab: other }) {
    const tab = await Tab.open(browser, root.url);
    await tab.field('User').fill('billing');
    await tab.field('Password').fill('wrong');
    await tab.button('Sign in').click();
    await tab.sees('authentication failed', '[role=alert]');
    await tab.assertAccessible();
    await tab.signIn('billing');
    tab.assertNoErrors(/auth\/authenticate/);

    assert.equal(await tab.role('link', /^(Clients|Backups)$/).count(), 0);
    for (const view of ['overview', 'keys', 'changes', 'leases', 'usage', 'access']) {
      await tab.go(`#${view}`);
      await tab.page.locator('main :is(.card, .tree)').first().waitFor();
      await tab.settled();
      assert.doesNotMatch(await tab.page.locator('main').textContent(), /registry|\/locks|dns-sync|Loading failed|Permission denied/, view);
    }
    await tab.go('#keys?key=/services/search/10.0.6.20');
    await tab.sees('9200', '.code');
    assert.equal(await tab.button(/^(Edit|Delete key)$/).count(), 0);
    tab.assertNoErrors();

    await tab.go('#keys?key=/services/billing/10.0.4.2');
    await tab.button('Edit').click();
    await tab.field('Draft').fill('{"port":1}');
    await root.call('auth/user/changepw', { name: 'billing', password: PASSWORD });
    await tab.sees('Your session has expired', 'dialog');
    await tab.signIn('billing');
    await tab.button('Review and save…').click();
    await tab.button('Save').click();
    await tab.dialogClosed();
    assert.equal((await root.get('/services/billing/10.0.4.2')).value.toString(), '{"port":1}');

    await tab.go('#keys?key=/registry/namespaces/shop');
    await tab.sees('Permission denied', '.detail');
    await tab.button('Sign out').click();
    await tab.sees('Sign in', 'h1');
    tab.assertNoErrors(/status of 40[013] /);
    await tab.page.close();
    // The change of the password may have failed a call in progress.
    other.assertNoErrors(/status of 400 /);
  },

  async 'without authentication, a page of another origin can neither write, read nor frame the console'({ browser, tab, root }) {
    await root.call('auth/disable');
    await tab.sees('Authentication off', '.top');
    const request = [root.url, JSON.stringify({ key: base64('/foreign') })];
    const server = createServer((_, response) =>
      response.setHeader('Content-Type', 'text/html').end(`<iframe src="${root.url}/ui/"></iframe>`),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const page = await browser.newPage();
    try {
      await page.goto(`http://127.0.0.1:${server.address().port}/`);
      assert.match(page.frames()[1].url(), /^chrome-error:/);
      assert.equal(await page.evaluate(writeAndRead, request), false);
      assert.equal(await root.get('/foreign'), undefined);
      // The same requests succeed from the console's own page.
      assert.equal(await tab.page.evaluate(writeAndRead, request), true);
      assert.ok(await root.get('/foreign'));
    } finally {
      await page.close();
      server.close();
      await new Client(root.url).call('auth/enable');
      Object.assign(root, await Client.signIn(root.url, 'root'));
      await tab.signIn('root');
    }
    tab.assertNoErrors(/status of 40[01] /);
  },

  async 'a draft survives when authentication is disabled or enabled'({ tab, root }) {
    await root.put('/edit/switch', 'stored');
    await tab.go('#keys?root=/edit/&key=/edit/switch');
    await tab.button('Edit').click();
    await tab.field('Draft').fill('as root');
    await root.call('auth/disable');
    try {
      await tab.sees('Authentication off', '.top');
      assert.equal(await tab.field('Draft').inputValue(), 'as root');
      await tab.button('Discard').click();
      await tab.button('Edit').click();
      await tab.field('Draft').fill('anonymous');
    } finally {
      await new Client(root.url).call('auth/enable');
      Object.assign(root, await Client.signIn(root.url, 'root'));
    }
    await tab.sees('Authentication has been enabled', 'dialog');
    await tab.signIn('root');
    await tab.sees('root', '.top');
    assert.equal(await tab.field('Draft').inputValue(), 'anonymous');
    await tab.button('Discard').click();
    tab.assertNoErrors(/status of 40[01] /);
  },

  async 'an access check names the grant'({ tab }) {
    await tab.go('#access');
    await tab.role('combobox').selectOption('dns-sync');
    await tab.field('Key').fill('/services/search/1');
    await tab.press('Enter');
    await tab.sees(/dns-sync may read, but not write.*\/services\/ prefix/, 'main [role=status]');
    await tab.field('Key').fill('/registry/pods/a');
    await tab.button('Check').click();
    await tab.sees('dns-sync may neither read nor write');
  },
};
