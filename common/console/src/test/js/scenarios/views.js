// The views other than Keys and Access.
import assert from 'node:assert/strict';
import { NARROW, WIDE } from '../support/browser.js';
import { eventually } from '../support/cluster.js';

const CONTENT = {
  Overview: '3 of 3 voters respond',
  Keys: '/registry/',
  Changes: 'Undo…',
  Leases: 'All leases',
  Usage: 'Space by prefix',
  Clients: 'Busiest prefixes',
  Backups: 'Restore the newest state',
  Access: 'dns-sync',
};

const sidebarLink = (tab, title) => tab.role('navigation').getByRole('link', { name: title });

export const scenarios = {
  async 'every view opens by keyboard and is accessible'({ tab }) {
    await tab.button('Skip to content').focus();
    for (const [title, content] of Object.entries(CONTENT)) {
      await tab.tabTo(sidebarLink(tab, title));
      await tab.press('Enter');
      await tab.sees(title, '[aria-current=page]');
      await tab.sees(content, 'main');
      await tab.assertAccessible();
    }
  },

  async 'backups names a stalled location and a member without backups'({ tab }) {
    await tab.page.route('**/inspect/cluster', async (route) => {
      const json = await (await route.fetch()).json();
      json.findings = [{ level: 'WARNING', about: 'm2', problem: 'has a backup location that lacks the changes of the last 12 s' }];
      json.members[2].backups = undefined;
      await route.fulfill({ json });
    });
    try {
      await tab.go('#backups');
      await tab.sees('m2 has a backup location that lacks', '.findings');
      for (const row of [/^m1.*Working$/, /^m2.*Needs attention$/, /^m3Off$/]) await tab.sees(row, 'tr');
    } finally {
      await tab.page.unrouteAll({ behavior: 'wait' });
    }
  },

  async 'backups are not reported as off while a member does not respond'({ tab }) {
    await tab.page.route('**/inspect/cluster', async (route) => {
      const json = await (await route.fetch()).json();
      for (const member of json.members) member.backups = undefined;
      json.members[2].contact = 'NO_RESPONSE';
      await route.fulfill({ json });
    });
    try {
      await tab.go('#backups');
      for (const row of [/^m1Off$/, /^m3Unknown$/]) await tab.sees(row, 'tr');
      await tab.go('#overview');
      await tab.sees('backup state unknown');
    } finally {
      await tab.page.unrouteAll({ behavior: 'wait' });
    }
  },

  async 'usage leads to a prefix and sets its quota'({ tab, root }) {
    await tab.go('#usage');
    await tab.role('region', 'Space by prefix').getByRole('link', { name: '/registry/' }).click();
    await tab.sees(/^events\/240/, 'tr');
    await tab.button('Set a quota…').click();
    await tab.field('Size').fill('1 lot');
    await tab.sees('Size must be a whole number', 'dialog');
    await tab.field('Size').fill('1.5 GB');
    await tab.sees('1500000000', 'dialog');
    await tab.field('Size').fill('64MiB');
    await tab.button('Set quota').click();
    await tab.sees('64 MiB', 'tr');
    assert.deepEqual((await root.call('keelson/quota/list')).quotas[0].rule, { pattern: '/registry/', max_bytes: String(64 << 20) });
    await tab.button('Remove quota').click();
    await tab.button('Remove').click();
    await tab.sees('No quotas');
  },
};

export const extended = {
  async 'every view opens by mouse and fits a narrow window'({ tab }) {
    await tab.page.setViewportSize(NARROW);
    for (const [title, content] of Object.entries(CONTENT)) {
      await sidebarLink(tab, title).click();
      await tab.sees(content, 'main');
      await tab.settled();
      const overflowing = await tab.page
        .locator('html, main')
        .evaluateAll((all) => all.filter((each) => each.scrollWidth > each.clientWidth).length);
      assert.equal(overflowing, 0, title);
    }
    await tab.page.setViewportSize(WIDE);
  },

  async 'the overview leads to a member and to a client'({ tab }) {
    await tab.go('#overview');
    await tab.role('link', /Leader/).click();
    await tab.sees('keelson member remove', 'dialog');
    await tab.press('Escape');
    await tab.button('1 hour').click();
    await tab.role('link', /^root/).click();
    await tab.sees('root', 'h1');
    await tab.sees('No watchers');
    await tab.role('link', 'All clients').click();
    await tab.sees(/\/registry\/pods\/.*apiserver/, 'tr');
  },

  async 'changes arrive live, wait during a pause, and lead to undo'({ tab, root, apiserver }) {
    const prefix = "/registry/it's/";
    await tab.go(`#changes?prefix=${prefix}`);
    await tab.sees('No changes found');
    const revision = await apiserver.put(`${prefix}one`, '1');
    await tab.sees(/Created.*one.*apiserver/, 'tr');
    await tab.button('Pause').click();
    await tab.sees('Paused');
    await root.put(`${prefix}two`, '2');
    await tab.role('link', 'Undo…').click();
    await tab.page.getByText('Commands').click();
    await tab.sees(`keelson undo ${revision}`, 'dialog');
    await tab.button('Copy command').last().click();
    const copied = await eventually(() => tab.page.evaluate(() => navigator.clipboard.readText()));
    assert.equal(copied, `keelson undo '/registry/it'\\''s/' --to=${revision - 1} --prune --endpoints=${tab.url} --user=root`);
    await tab.button('Close').click();
    assert.equal(await tab.page.locator('tbody tr').count(), 1);
    await tab.button('Resume').click();
    await tab.sees(/two.*root/, 'tbody tr:first-child');
  },

  async 'leases show holders, waiters and keys'({ tab }) {
    await tab.go('#leases');
    await tab.sees(/scheduler.*Leader\s*scheduler-1.*Waiting 1\s*scheduler-2/, '.queue');
    await tab.page.locator('.queue', { hasText: '/locks/migration' }).getByRole('link').first().click();
    await tab.page.locator('dialog').getByRole('link', { name: '/services/billing/10.0.4.1' }).click();
    await tab.sees('"weight": 1', '.code');
  },

  async 'a failed call can be retried, and compacted history is named'({ tab, root }) {
    await root.put('/past/key', 'newest');
    const revision = await root.put('/past/other', '');
    await root.call('kv/compaction', { revision, physical: true });
    await tab.go('#keys?root=/past/&key=/past/key');
    await tab.sees('Older versions are compacted');
    await tab.go('#changes?prefix=/past/');
    await tab.sees('Older revisions are compacted');
    await tab.go('#keys?at=2');
    await tab.sees('has been compacted', '.listing');
    await Promise.all([tab.page.waitForResponse('**/inspect/children'), tab.button('Retry').click()]);
    await tab.go('#overview');
    await tab.sees('voters respond');
    tab.assertNoErrors(/status of 400 .*inspect\/children/);
  },
};
