// Offered commands do what their label says, in a shell whose default endpoint is not the page's cluster.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { promisify } from 'node:util';
import { Tab } from '../support/browser.js';
import { base64, Client, Cluster, eventually, LAUNCHER, PASSWORD } from '../support/cluster.js';

async function run({ cluster }, tab, label, more = '', cwd = undefined) {
  const line = await tab.page.locator('.labelled, .empty, dialog', { hasText: label }).last().locator('.command code').textContent();
  const env = {
    ...process.env,
    LAUNCHER,
    KEELSON_ENDPOINTS: cluster.members[0].peer,
    ETCDCTL_PASSWORD: PASSWORD,
    ETCDCTL_COMMAND_TIMEOUT: '60s',
    ETCDCTL_DIAL_TIMEOUT: '30s',
  };
  return promisify(execFile)('sh', ['-c', `keelson() { "$LAUNCHER" "$@"; }; ${line} ${more}`], { env, cwd });
}

const text = async (client, key) => (await client.get(key))?.value.toString();

export const scenarios = {
  async 'undoing all later changes also deletes the keys that they created'(world) {
    const { tab, root } = world;
    await root.put("/it's/old", 'good');
    const revision = await root.put("/it's/new", 'bad');
    await root.put("/it's/old", 'bad');
    await tab.go(`#changes?prefix=/it's/&undo=${revision}`);
    await run(world, tab, 'Undo this and all later changes', '--yes');
    assert.deepEqual([await text(root, "/it's/old"), await text(root, "/it's/new")], ['good', undefined]);
  },

  async 'a restricted user can run the undo commands for their prefix and for a single key'(world) {
    const { browser, root } = world;
    await root.call('auth/role/grant', { name: 'dns-sync', perm: { permType: 'READWRITE', key: base64('/single') } });
    Object.assign(root, await Client.signIn(root.url, 'root'));
    const keys = ['/dns/undone', '/single', '/services/read-only'];
    await root.putAll(keys.map((key) => [key, 'good']));
    await root.putAll(keys.map((key) => [key, 'bad']));
    const tab = await Tab.open(browser, root.url, 'dns-sync');
    await tab.go(`#changes?prefix=/services/&undo=${(await root.get('/single')).mod_revision}`);
    await run(world, tab, 'Undo this revision below /dns/', '--yes');
    await run(world, tab, 'Undo this revision for /single', '--yes');
    assert.equal(await tab.page.locator('dialog .command').count(), 2);
    assert.deepEqual(await Promise.all(keys.map((key) => text(root, key))), ['good', 'good', 'bad']);
    await tab.page.close();
    // The change of the role may have failed a call in progress.
    world.tab.assertNoErrors(/status of 400 /);
  },

  async 'a key is created and exported below a prefix with a line feed'(world) {
    const { tab, root } = world;
    await tab.go('#keys?root=/a%0Ab/&prefix=/a%0Ab/');
    await run(world, tab, 'No keys with this prefix');
    assert.equal(await text(root, '/a\nb/greeting'), 'hello');
    await tab.button('Export…').click();
    const { stdout } = await run(world, tab, 'Export /');
    assert.deepEqual(JSON.parse(stdout).keys, [{ key: '/a\nb/greeting', value: 'hello' }]);
    await tab.press('Escape');
  },

  async 'a lease with a negative ID is revoked'(world) {
    const { tab, root } = world;
    await root.put('/revoked', '', (await root.call('lease/grant', { TTL: 3600, ID: '-26' })).ID);
    await tab.go('#leases?id=-00000000000001a');
    await run(world, tab, 'Revoke this lease');
    assert.equal(await root.get('/revoked'), undefined);
    await tab.sees('It has expired or was revoked', 'dialog');
    await tab.press('Escape');
    await tab.dialogClosed();
    tab.assertNoErrors(/status of 404 .*inspect\/leases/);
  },

  async 'the commands of a finding address the page, not the advertised URLs'({ tab, root }) {
    await root.put('/full/key', '');
    await root.call('keelson/quota/set', { rule: { pattern: '/full/', max_keys: 1 } });
    await tab.go('#overview');
    const finding = tab.page.locator('.notice', { hasText: 'The quota /full/' });
    const more = tab.button(/more finding/);
    await eventually(async () => {
      if (await more.count()) await more.click({ timeout: 1000 });
      return finding.count();
    });
    await finding.getByRole('button').click();
    const line = await tab.page.locator('dialog .command code').first().textContent();
    assert.equal(line, `keelson quota list --endpoints=${tab.url} --user=root`);
    await root.call('keelson/quota/delete', { pattern: '/full/' });
  },

  async 'leadership is transferred from the page of a follower'(world) {
    const { tab, root, cluster } = world;
    const [, ...followers] = await cluster.byRole(root.token);
    const target = followers.find((member) => member.url !== tab.url);
    const { ID } = (await root.call('cluster/member/list')).members.find((member) => member.name === target.name);
    await tab.go(`#overview?member=${ID}`);
    await run(world, tab, 'Make this member the leader');
    assert.equal((await cluster.byRole(root.token))[0], target);
  },
};

export const extended = {
  async 'the commands of an empty cluster and of a learner work'({ browser }) {
    const world = { cluster: new Cluster() };
    const noBackups = { 'backup-dir': '' };
    let tab;
    try {
      const { directory, members } = await world.cluster.start(['first'], noBackups);
      const client = new Client(members[0].url);
      tab = await Tab.open(browser, client.url);

      await tab.go('#access');
      await run(world, tab, 'No users', '--interactive=false <<END\nsecret\nEND');
      assert.deepEqual((await client.call('auth/user/list')).users, ['root']);

      await tab.go('#leases');
      await run(world, tab, 'No leases');
      assert.equal((await client.call('lease/leases')).leases.length, 1);

      await tab.go('#backups');
      await run(world, tab, 'Continuous backups are off', '&& keelson snapshot verify backup.db', directory);
      assert.ok((await readdir(directory)).includes('backup.db'));

      const id = await world.cluster.addLearner('second', noBackups);
      const voters = async () => (await client.call('cluster/member/list')).members.map((member) => !member.isLearner);
      await tab.go(`#overview?member=${id}`);
      // The leader refuses both changes until the new member has been in sync for a while.
      await eventually(() => run(world, tab, 'Promote this learner'));
      assert.deepEqual(await voters(), [true, true]);
      await eventually(() => run(world, tab, 'Remove this member'));
      assert.deepEqual(await voters(), [true]);
    } finally {
      await tab?.page.close();
      await world.cluster.stop();
    }
  },

  async 'the newest backup is restored from any directory'(world) {
    const { tab } = world;
    const directory = await mkdtemp(`${tmpdir()}/keelson-restore-`);
    try {
      await tab.go('#backups');
      await run(world, tab, 'Restore the newest state', '', directory);
      assert.deepEqual(await readdir(directory), ['restored']);
    } finally {
      await rm(directory, { recursive: true });
    }
  },
};
