// A whole incident on `keelson up --demo`, without a terminal. The pictures go to target/screenshots.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { launchBrowser, Tab } from './support/browser.js';
import { Client, eventually, freePorts, LAUNCHER, MODULE } from './support/cluster.js';

describe('console.IncidentTest', () => {
  const directory = mkdtempSync(join(tmpdir(), 'keelson-demo-'));
  const programs = [];
  let browser;
  let tab;
  let store;

  /** Returns a function that returns what the program has printed. */
  function start(...words) {
    const child = spawn(LAUNCHER, words, { env: { ...process.env, KEELSON_JAVA_OPTS: '-XX:TieredStopAtLevel=1' } });
    let printed = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (printed += text));
    programs.push({ child, exited: once(child, 'exit') });
    return () => printed;
  }

  async function picture(name) {
    for (const colorScheme of ['dark', 'light']) {
      await tab.page.emulateMedia({ colorScheme });
      await tab.assertAccessible();
      await tab.page.screenshot({ path: `${MODULE}/target/screenshots/incident-${name}-${colorScheme}.png` });
    }
  }

  before(async () => {
    const [port] = await freePorts(1);
    const printed = start('up', '--demo', '--members=1', `--port-base=${port}`, `--data-dir=${directory}`);
    store = new Client(`http://127.0.0.1:${port}`);
    browser = await launchBrowser();
    await eventually(() => store.get('/services/payments/instance-1')).catch((cause) => assert.fail(`${cause}\n${printed()}`));
    tab = await Tab.open(browser, store.url);
  });

  after(async () => {
    await browser?.close();
    for (const { child } of programs) child.kill();
    await Promise.all(programs.map(({ exited }) => exited));
    rmSync(directory, { recursive: true, force: true });
  });

  it('three clicks lead from the growing prefix to its limited writer', async () => {
    const growing = tab.role('region', 'What fills the store').getByRole('link', { name: '/reports/' });
    await growing.waitFor();
    await tab.sees(/In \d+ (second|minute)/, 'th');
    assert.equal(await tab.page.title(), 'Overview · demo · Keelson');
    await picture('overview');
    await growing.click();
    await tab
      .role('row', /report-job/)
      .getByRole('button', { name: 'Limit…' })
      .click();
    await tab.sees(/1 write\/s for report-job at any address.*Cluster demo/s, 'dialog');
    await picture('limit');
    await tab.button('Limit client').click();
    await tab.dialogClosed();
    await tab.sees(/report-job.*1 write\/s/, '[aria-label="Limited clients"]');
    await picture('usage');
    const [{ rule }] = (await store.call('keelson/quota/list')).client_quotas;
    assert.deepEqual([rule.client, rule.expires_millis - rule.set_millis], [{ name: 'report-job' }, 3_600_000]);
    await eventually(async () =>
      /rate_limited_total\{action="delayed",rate="write"\} [1-9]/.test(await (await fetch(`${store.url}/metrics`)).text()),
    );
  });

  it('the page of the client names its prefixes, and leads to its delete, which is undone', async () => {
    await tab.role('link', /^report-job/).click();
    await tab.sees('/reports/sales/', '[aria-label="Its prefixes"]');
    await picture('client');
    const expiry = async () => (await store.call('keelson/quota/list')).client_quotas[0].rule.expires_millis;
    const before = await expiry();
    await tab.button('Change…').click();
    await tab.sees('This replaces the current quota', 'dialog');
    await tab.field('Writes per second').fill('2');
    await tab.button('Limit client').click();
    await tab.sees('2 writes/s', '[aria-label="Limited clients"]');
    assert.equal(await expiry(), before);
    await tab.role('link', 'Its changes').click();
    await tab.button('Deleted').click();
    await tab.sees('/config/flags/', 'tbody tr:only-child');
    await picture('changes');
    await tab.page.getByLabel(/^Go to a key/).fill('gift-cards');
    await tab.press('Enter');
    await tab.sees(/3 keys|1 key/, '[aria-label="Recent deletes"]');
    await picture('search');
    await tab.page.getByLabel(/^Go to a key/).fill('/config/flags/');
    await tab.press('Enter');
    await tab.sees(/3 keys deleted .* by report-job/, '.detail [aria-label="Recent deletes"]');
    await picture('deleted');
    await tab.button('Undo…').click();
    await tab.sees('This changes 3 keys in one atomic transaction', 'dialog');
    await picture('undo');
    await tab.button('Undo').click();
    await tab.sees('Done: 3 keys changed', 'dialog');
    assert.equal((await store.get('/config/flags/new-checkout')).value.toString(), '10%');
  });

  it('the list of changes holds still under the pointer', async () => {
    await tab.go('#changes');
    const rows = tab.page.locator('tbody');
    await rows.hover({ position: { x: 20, y: 20 } });
    await tab.sees('Held under the pointer');
    const held = await rows.textContent();
    await store.put('/newer', '');
    // Two polls of the session take longer than one of the list would.
    for (const _ of [1, 2]) await tab.page.waitForResponse('**/inspect/rights');
    assert.equal(await rows.textContent(), held);
    await tab.page.mouse.move(0, 0);
    await tab.sees('/newer', 'tbody');
  });

  it('no view is empty', async () => {
    for (const [view, text] of Object.entries({
      leases: /Holder\s*storefront/,
      backups: 'Restorable periods',
      access: 'report-job',
      clients: '/tenants/next-order',
    })) {
      await tab.go(`#${view}`);
      await tab.sees(text, 'main');
      await picture(view);
    }
    tab.assertNoErrors();
  });

  it('keelson ui --read-only shows no control that changes anything', async () => {
    const printed = start('ui', '--read-only', `--endpoints=${store.url}`, '--dial-timeout=60s', '--command-timeout=60s');
    const [address] = await eventually(() => /http:\S+token=\w{32}/.exec(printed()));
    const page = await browser.newPage();
    const views = { 'keys?key=/config/shop/banner': 'Free delivery', usage: 'Limited clients', changes: 'Details' };
    for (const [view, text] of Object.entries(views)) {
      await page.goto(`${address}#${view}`);
      for (const shown of ['Read-only', text]) await page.getByText(shown).first().waitFor({ timeout: 90_000 });
      assert.deepEqual(
        await page
          .getByRole('button', { name: /Edit|Delete key|New key|Import|Upload|Limit…|Change…|Remove|quota|Undo/ })
          .allTextContents(),
        [],
      );
    }
  });
});
