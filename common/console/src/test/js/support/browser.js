// Headless Chromium, and a tab that records errors and checks accessibility.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import axe from 'axe-core';
import { chromium } from 'playwright-core';
import { PASSWORD, TIMEOUT_MILLIS } from './cluster.js';

export const WIDE = { width: 1280, height: 800 };
export const NARROW = { width: 390, height: 780 };

export function launchBrowser() {
  const candidates = ['chromium', 'chromium-browser', 'google-chrome'].flatMap((name) =>
    process.env.PATH.split(delimiter).map((directory) => join(directory, name)),
  );
  const executablePath = process.env.CHROMIUM ?? candidates.find((file) => existsSync(file));
  assert.ok(executablePath, 'Chromium is not on the PATH. Install it, or set CHROMIUM to its program.');
  const offline = ['--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync'];
  return chromium.launch({
    executablePath,
    args: ['--disable-gpu', '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1', ...offline],
  });
}

export class Tab {
  errors = [];

  /** Opens the console of a member, and signs in. */
  static async open(browser, url, user) {
    const context = await browser.newContext({
      viewport: WIDE,
      reducedMotion: 'reduce',
      permissions: ['clipboard-read', 'clipboard-write'],
    });
    context.setDefaultTimeout(TIMEOUT_MILLIS);
    const tab = new Tab(await context.newPage(), url);
    await tab.page.goto(`${url}/ui/`);
    if (user) await tab.signIn(user);
    return tab;
  }

  constructor(page, url) {
    Object.assign(this, { page, url });
    page.on('console', (message) => message.type() === 'error' && this.errors.push(`${message.text()} ${message.location().url}`));
    page.on('pageerror', (error) => this.errors.push(error.stack));
    page.on('request', (request) => request.url().startsWith(`${url}/`) || this.errors.push(`request to ${request.url()}`));
  }

  async signIn(user) {
    await this.field('User').fill(user);
    await this.field('Password').fill(PASSWORD);
    await this.page.keyboard.press('Enter');
    await this.field('Password').waitFor({ state: 'detached' });
    await this.page.locator('.app').waitFor();
  }

  /** Goes to an address within the console, without keeping the state of the current view. */
  async go(hash) {
    await this.page.evaluate(() => location.assign('#none'));
    await this.sees('Page not found');
    await this.page.evaluate((target) => location.assign(target), hash);
  }

  role(role, name) {
    return this.page.getByRole(role, { name, exact: typeof name === 'string' });
  }

  button(name) {
    return this.role('button', name);
  }

  field(label) {
    return this.page.getByLabel(label, { exact: true });
  }

  sees(text, selector = 'body') {
    return this.page.locator(selector).filter({ hasText: text }).first().waitFor();
  }

  dialogClosed() {
    return this.page.locator('dialog').waitFor({ state: 'detached' });
  }

  async press(...keys) {
    for (const key of keys) await this.page.keyboard.press(key);
  }

  /** Presses Tab until the element has the focus. */
  async tabTo(locator) {
    await locator.waitFor();
    for (let presses = 0; presses < 200; presses++) {
      if (await locator.evaluate((element) => element.contains(document.activeElement))) return;
      await this.press('Tab');
    }
    assert.fail(`Tab does not reach ${locator}`);
  }

  async settled() {
    await this.page.waitForFunction(() => !document.querySelector('.skeleton, .pending') && document.fonts.status === 'loaded');
  }

  async assertAccessible() {
    await this.settled();
    if (!(await this.page.evaluate(() => 'axe' in window))) await this.page.evaluate(axe.source);
    const { violations } = await this.page.evaluate(() => window.axe.run({ resultTypes: ['violations'], preload: false }));
    const serious = violations.filter(({ impact }) => impact === 'serious' || impact === 'critical');
    assert.deepEqual(
      serious.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html} ${node.failureSummary}`)),
      [],
    );
  }

  /** The browser logs every failed request as an error, so a test names those that it causes. */
  assertNoErrors(expected) {
    assert.deepEqual(
      this.errors.splice(0).filter((error) => !expected?.test(error)),
      [],
    );
  }
}
