// The members stop one after the other, the serving member last.
import assert from 'node:assert/strict';
import { eventually } from '../support/cluster.js';
import { CHECKOUT } from '../support/sample.js';

export const scenarios = {
  async 'the console keeps working when the leader is killed'({ tab, cluster, root }) {
    const members = await cluster.byRole(root.token);
    const victim = members.find((member) => member.url !== tab.url);
    await eventually(async () => {
      const [leader] = await cluster.byRole(root.token);
      if (leader === victim) return true;
      const { ID } = (await root.call('cluster/member/list')).members.find((member) => member.name === victim.name);
      await root.call('maintenance/transfer-leadership', { targetID: ID });
    });
    await tab.go('#overview');
    await tab.sees(victim.name, '.member.leads');
    await cluster.kill(victim);
    await tab.sees(`${victim.name}No response`, '.member:not(.leads)');
    await tab.sees('2 of 3 voters respond');
    await tab.page.locator('.member.leads').waitFor();
    await tab.button('What to do…').first().click();
    await tab.assertAccessible();
    await tab.press('Escape');

    await tab.go('#keys?root=/edit/');
    await tab.button('New key').click();
    await tab.field('Key').fill('/edit/after-failover');
    await tab.button('Create').click();
    await tab.sees('after-failover', 'h1');
  },

  async 'without a majority, the console shows the data of its member and says so'({ tab, cluster, root }) {
    await cluster.kill((await cluster.byRole(root.token)).find((member) => member.url !== tab.url));
    await tab.go(`#keys?key=${CHECKOUT}`);
    await tab.sees('has no leader', '.banner');
    await tab.page.reload();
    await tab.sees('replicas: 12', '.code');
    assert.ok(await tab.button('Delete key').isDisabled());
    for (const view of ['changes', 'leases', 'usage', 'clients', 'backups', 'access', 'overview']) {
      await tab.go(`#${view}`);
      await tab.page.locator('main .card').first().waitFor();
      await tab.settled();
      assert.doesNotMatch(await tab.page.locator('main').textContent(), /Loading failed/, view);
    }
    await tab.sees('1 of 3 voters respond');
    await tab.sees('no leader is elected');
  },

  async 'a disconnected console keeps its data and links to the other members'({ tab, cluster }) {
    await cluster.kill(cluster.members.find((member) => member.url === tab.url));
    await tab.sees('does not respond. You are seeing data from', '.banner');
    await tab.sees('1 of 3 voters respond');
    const other = cluster.members.find((member) => member.url !== tab.url);
    assert.match(
      await tab.role('link', `Open on ${other.name}`).getAttribute('href'),
      new RegExp(`^${other.url}/ui/\\?cluster=[0-9a-f]+#overview$`),
    );
    await tab.page.goto('about:blank');
    tab.assertNoErrors(/net::ERR_/);
  },
};
