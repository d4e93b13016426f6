// Keys that try to be markup or to mislead.
import assert from 'node:assert/strict';

const MARKUP = '<img src=x onerror=alert(1)>';

// Each name, and how the console must show it.
const NAMES = [
  [MARKUP, MARKUP],
  ['invoice\u202efdp.exe', 'invoice\\u{202e}fdp.exe'],
  ['two\nlines\0\x1b[2J', 'two\\x0alines\\x00\\x1b[2J'],
  [Buffer.from([0x61, 0xff, 0xc3, 0x28]), 'a\\xff\\xc3('],
  ['a&key=b#c%41+?', 'a&key=b#c%41+?'],
];

export const scenarios = {
  async 'hostile keys and values stay text, and have an address'({ tab, root }) {
    await root.putAll(
      NAMES.map(([name], index) => [Buffer.concat([Buffer.from('/hostile/'), Buffer.from(name)]), `${index} ${MARKUP}\u202e`]),
    );
    await tab.go('#keys?root=/hostile/');
    for (const [index, [, shown]] of NAMES.entries()) {
      await tab.page.getByRole('treeitem').getByText(shown, { exact: true }).click();
      await tab.sees(`${index} ${MARKUP}\\u{202e}`, '.code');
      assert.equal(await tab.role('heading').first().textContent(), shown);
    }
    for (const address of ['#keys?root=/hostile/&search=onerror', '#changes?prefix=/hostile/']) {
      await tab.go(address);
      await tab.sees(MARKUP, 'main');
      assert.equal(await tab.page.locator('img').count(), 0);
      assert.doesNotMatch(await tab.page.locator('main').textContent(), /\u202e|\0/);
    }
  },
};
