// The browser tests. They share one cluster and one browser, and run in order. EXTENDED=true adds the
// scenarios that do not run on every commit. A scenario that guards data or access is never one of those.
import { after, before, describe, it } from 'node:test';
import * as access from './scenarios/access.js';
import * as commands from './scenarios/commands.js';
import * as editing from './scenarios/editing.js';
import * as failures from './scenarios/failures.js';
import * as hostile from './scenarios/hostile.js';
import * as keys from './scenarios/keys.js';
import * as plans from './scenarios/plans.js';
import * as previews from './scenarios/previews.js';
import * as views from './scenarios/views.js';
import { launchBrowser, Tab } from './support/browser.js';
import { Cluster, MODULE } from './support/cluster.js';
import { loadSample } from './support/sample.js';

describe('console.BrowserTest', () => {
  const world = { cluster: new Cluster() };

  before(async () => {
    const started = world.cluster.start();
    world.browser = await launchBrowser();
    await started;
    const [, follower] = await world.cluster.byRole();
    Object.assign(world, await loadSample(follower.url));
    world.tab = await Tab.open(world.browser, follower.url, 'root');
  });

  after(async () => {
    await world.browser?.close();
    await world.cluster.stop();
  });

  // The failures come last, because they stop the members.
  for (const { scenarios, extended } of [keys, editing, previews, hostile, views, commands, plans, access, failures]) {
    for (const [name, scenario] of Object.entries({ ...scenarios, ...(process.env.EXTENDED && extended) })) {
      it(name, async () => {
        try {
          await scenario(world);
          world.tab.assertNoErrors();
        } catch (error) {
          await world.tab.page.screenshot({ path: `${MODULE}/target/failures/${name.replace(/\W+/g, '-')}.png` });
          throw error;
        }
      });
    }
  }
});
