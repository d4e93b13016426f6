// Shows every view under load, in both themes and in the narrow layout, and checks its accessibility.
// The pictures go to target/screenshots. With REWRITE=true, pngquant replaces those of the manual.
import { execFileSync } from 'node:child_process';
import { after, before, describe, it } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { launchBrowser, NARROW, Tab, WIDE } from './support/browser.js';
import { base64, Cluster, eventually, MODULE } from './support/cluster.js';
import { CHECKOUT, generated, loadSample } from './support/sample.js';

const MANUAL = ['overview-light', 'keys-dark', 'changes-light', 'usage-light'];
const LOOKS = { light: WIDE, dark: WIDE, narrow: NARROW };

/** The address of each picture, and a text that shows that it has loaded. */
const pictures = (version) => ({
  overview: ['#overview', 'apiserver'],
  keys: [`#keys?root=/registry/&key=${CHECKOUT}&version=${version}&deleted=1`, 'Changed replicas'],
  prefix: ['#keys?prefix=/registry/pods/', 'Largest keys'],
  search: ['#keys?search=checkout:2', '1 match'],
  changes: ['#changes', 'Undo…'],
  leases: ['#leases', 'Holder'],
  usage: ['#usage?prefix=/registry/', 'recorded from'],
  clients: ['#clients', 'dns-sync'],
  backups: ['#backups', 'Restorable periods'],
  access: ['#access?user=billing&key=/services/billing/10.0.4.1', 'may read and write'],
});

async function runLoad(clients, signal) {
  for (let step = 0; step < 100_000 && !signal.aborted; step++) {
    const resource = ['pods', 'events', 'pods', 'reports.example.com', 'events'][step % 5];
    await Promise.all([
      clients.apiserver.put(...generated(resource, resource === 'pods' ? step % 400 : step)),
      ...[0, 1, 2].map((offset) => clients.apiserver.get(generated('pods', (step + offset) % 400)[0])),
      step % 3 === 0 && clients['dns-sync'].get('/services/search/10.0.6.20'),
      step % 11 === 0 && clients['dns-sync'].put('/dns/com/example/shop', `{"host":"10.0.4.${step % 200}","ttl":60}`),
      step % 7 === 0 && clients.billing.get('/services/billing/10.0.4.1'),
    ]);
    await pause(60 + 25 * Math.sin(step / 90));
  }
}

describe('console.ScreenshotsTest', () => {
  const cluster = new Cluster();
  const stopLoad = new AbortController();
  let browser;
  let tab;
  let load;
  let version;

  before(async () => {
    const [, { url }] = await (await cluster.start()).byRole();
    const { root, ...others } = await loadSample(url, 10);
    await root.call('keelson/quota/set', { rule: { pattern: '/registry/*/', max_bytes: 4 << 20, max_keys: 50_000 } });
    version = (await root.call('keelson/inspect/versions', { key: base64(CHECKOUT) })).versions[1].revision;
    load = runLoad(others, stopLoad.signal);
    // The heat map gains one column per minute.
    const heatColumns = async () => (await root.call('keelson/inspect/usage', { cached: true, heat_map: true })).heat_map?.columns?.length;
    for (const wanted of [1, 2]) await eventually(async () => (await pause(2000).then(heatColumns)) >= wanted);
    browser = await launchBrowser();
    tab = await Tab.open(browser, url, 'root');
  });

  after(async () => {
    stopLoad.abort();
    await browser?.close();
    await load?.catch(() => {});
    await cluster.stop();
  });

  for (const name of Object.keys(pictures())) {
    it(name, async () => {
      const [address, text] = pictures(version)[name];
      for (const [look, viewport] of Object.entries(LOOKS)) {
        await tab.page.setViewportSize(viewport);
        await tab.page.emulateMedia({ colorScheme: look === 'dark' ? 'dark' : 'light' });
        await tab.go(address);
        await tab.sees(text, 'main');
        await tab.assertAccessible();
        const path = `${MODULE}/target/screenshots/${name}-${look}.png`;
        await tab.page.screenshot({ path });
        if (process.env.REWRITE && MANUAL.includes(`${name}-${look}`))
          execFileSync('pngquant', [
            '--force',
            '--nofs',
            '--speed=1',
            '--output',
            `${MODULE}/../../docs/operate/console/${name}.png`,
            path,
          ]);
      }
      tab.assertNoErrors();
    });
  }
});
