// Creating, editing, restoring and deleting keys.
import assert from 'node:assert/strict';

async function save(tab) {
  await tab.button('Review and save…').click();
  await tab.button('Save').click();
}

const saved = (tab) => tab.field('Draft').waitFor({ state: 'detached' });

export const scenarios = {
  async 'escapes are read only while they are switched on'({ tab, root }) {
    await root.put('/edit/escapes', 'a\r\n');
    await tab.go('#keys?root=/edit/&key=/edit/escapes');
    await tab.button('Edit').click();
    await tab.field('Draft').fill('a\n\\x41');
    await tab.role('switch', 'Escapes').click();
    assert.equal(await tab.field('Draft').inputValue(), 'a\\x0d\n\\x5cx41');
    await tab.field('Draft').fill('\\x5cx41\\xff');
    await tab.role('switch', 'Escapes').click();
    await tab.sees('Escapes stay on');
    assert.ok(await tab.role('switch', 'Escapes').isChecked());
    await save(tab);
    await saved(tab);
    assert.equal((await root.get('/edit/escapes')).value.toString('latin1'), '\\x41\xff');
  },

  async 'a conflict shows both versions and keeps the draft and the lease'({ tab, root }) {
    const { ID } = await root.call('lease/grant', { TTL: 3600, ID: '9007199254740993' });
    await root.put('/edit/config', 'original', ID);
    await tab.go('#keys?root=/edit/&key=/edit/config');
    await tab.sees('0020000000000001', '.title');
    await tab.button('Edit').click();
    await tab.field('Draft').fill('mine');
    await root.put('/edit/config', 'theirs', ID);
    await save(tab);
    await tab.sees('theirs', 'dialog .del');
    await tab.sees('mine', 'dialog .add');
    await tab.assertAccessible();
    await tab.button('Back to draft').click();
    assert.equal(await tab.field('Draft').inputValue(), 'mine');
    assert.equal((await root.get('/edit/config')).value.toString(), 'theirs');
    await save(tab);
    await tab.button('Overwrite').click();
    await saved(tab);
    const stored = await root.get('/edit/config');
    assert.deepEqual([stored.value.toString(), stored.lease], ['mine', ID]);
  },

  async 'an edit leaves all other bytes unchanged'({ tab, root }) {
    const values = [
      Buffer.concat([Buffer.from(Array.from({ length: 256 }, (_, byte) => byte)), Buffer.from('\\x41 \\u{41} \\\\')]),
      Buffer.from('\ufeffline\r\nline\r\n'),
      Buffer.from('{"id":  9007199254740993, "path": "\\x41"}'),
    ];
    for (const [index, value] of values.entries()) {
      await root.put(`/edit/bytes${index}`, value);
      await tab.go(`#keys?root=/edit/&key=/edit/bytes${index}`);
      await tab.button('Edit').click();
      await tab.field('Draft').press('Control+End');
      await tab.press('!');
      await save(tab);
      await saved(tab);
      assert.deepEqual((await root.get(`/edit/bytes${index}`)).value, Buffer.concat([value, Buffer.from('!')]));
    }
  },

  async 'a new key never replaces an existing one'({ tab, root }) {
    await root.put('/edit/taken', 'kept');
    await tab.go('#keys?root=/edit/');
    await tab.button('New key').click();
    await tab.field('Key').fill('/edit/taken');
    await tab.field('Value').fill('grüße\n');
    await tab.button('Create').click();
    await tab.sees('already exists', 'dialog');
    await tab.field('Key').fill('/edit/new');
    await tab.press('Enter');
    await tab.sees('grüße', '.code');
    assert.equal((await root.get('/edit/new')).value.toString(), 'grüße\n');
    assert.equal((await root.get('/edit/taken')).value.toString(), 'kept');
  },

  async 'a masked value can be edited only after Reveal'({ tab, root }) {
    await root.put('/registry/secrets/plain', 'open sesame');
    await tab.go('#keys?root=/edit/&key=/registry/secrets/plain');
    await tab.sees('<masked>', '.code');
    assert.equal(await tab.button('Edit').count(), 0);
    await tab.button('Reveal').click();
    await tab.button('Edit').click();
    assert.equal(await tab.field('Draft').inputValue(), 'open sesame');
    await tab.button('Discard').click();
  },

  async 'a deleted key can be restored'({ tab, root }) {
    await tab.go('#keys?root=/edit/&key=/edit/taken');
    await tab.button('Delete key').click();
    await tab.button('Delete').click();
    await tab.button('Restore this version…').waitFor();
    assert.equal(await root.get('/edit/taken'), undefined);
    await tab.button('Restore this version…').click();
    await tab.button('Restore').click();
    await tab.sees('3 versions', '.history');
    assert.equal((await root.get('/edit/taken')).value.toString(), 'kept');
  },

  async 'deleting a prefix needs its name and a current count'({ tab, root }) {
    await root.putAll(['a', 'b'].map((name) => [`/doomed/${name}`, '']));
    await root.put('/doomed0', 'just after the prefix');
    await tab.go('#keys?root=/edit/&prefix=/doomed/');
    await tab.button('Delete prefix').click();
    await tab.sees('2 keys', 'dialog');
    await tab.field('Type the prefix to confirm').fill('/doomed');
    assert.ok(await tab.button('Delete keys').isDisabled());
    await tab.field('Type the prefix to confirm').fill('/doomed/');
    await root.put('/doomed/late', '');
    await tab.button('Delete keys').click();
    await tab.sees('3 keys', 'dialog');
    await tab.button('Delete keys').click();
    await tab.dialogClosed();
    assert.equal(await root.get('/doomed/late'), undefined);
    assert.ok(await root.get('/doomed0'));
  },
};
