// The clients that have written to a prefix, from its most recent revisions.
import { link } from '../core/address.js';
import { fromText, toBase64 } from '../core/bytes.js';
import { ago, count, num, plural } from '../core/format.js';
import { useLoad } from '../core/loading.js';
import { useSession } from '../core/session.js';
import { html } from '../parts/html.js';
import { Card, table } from '../parts/layout.js';
import { selectorText, writerName } from '../parts/names.js';
import { Empty, whenLoaded } from '../parts/states.js';
import { advanceFeed } from './change-feed.js';
import { useLimitDialog } from './client-quotas.js';
import { clientLink } from './clients.js';

/** @typedef {{origin: Api.Origin, puts: number, deletes: number}} Writer */

const REVISIONS = 500;
const ROWS = 6;

/** @param {Api.RevisionChanges[]} rows newest first */
function writersOf(rows) {
  /** @type {Map<string, Writer>} */
  const writers = new Map();
  for (const { origin = {}, puts, deletes } of rows) {
    const id = JSON.stringify([origin.user, origin.address, Boolean(origin.expired_lease)]);
    const writer = writers.get(id) ?? { origin, puts: 0, deletes: 0 };
    writers.set(id, { ...writer, puts: writer.puts + num(puts), deletes: writer.deletes + num(deletes) });
  }
  return [...writers.values()].sort((a, b) => b.puts + b.deletes - a.puts - a.deletes);
}

/** @param {{prefix: import('../core/bytes.js').Bytes}} props */
export function Writers({ prefix }) {
  const { root } = useSession();
  const limit = useLimitDialog();
  const options = { filter: { prefix: toBase64(prefix), keys_per_revision: 1 }, wanted: REVISIONS, live: true };
  const loaded = useLoad(
    (signal, /** @type {import('./change-feed.js').Feed | undefined} */ previous) => advanceFeed(options, previous, signal),
    [prefix],
    5000,
  );
  const name = (/** @type {Writer} */ { origin }) =>
    origin.expired_lease
      ? 'Expired leases'
      : root && origin.address
        ? clientLink({ name: origin.user, address: origin.address })
        : writerName(origin);
  function actions(/** @type {Writer} */ { origin: { user: name, address } }) {
    const changes = link('changes', { prefix, client: fromText(selectorText({ name, address })) });
    return (
      address &&
      html`<span class="row"><a class="button compact plain" href=${changes}>Changes</a>${limit.button({ name, address })}</span>`
    );
  }
  const render = (/** @type {import('./change-feed.js').Feed} */ { rows, next }) =>
    rows.length === 0
      ? html`<${Empty} name="clients" title=${next ? 'Searching older revisions…' : 'No writes since the last compaction'} />`
      : table(writersOf(rows).slice(0, ROWS), [
          ['Client', name, 'wide'],
          ['Puts', ({ puts }) => count(puts), 'n'],
          ['Deletes', ({ deletes }) => count(deletes), 'n optional'],
          ['Last write', ({ origin }) => (origin.time_millis ? ago(origin.time_millis) : '–'), 'n dim optional'],
          [html`<span class="unseen">Actions</span>`, actions],
        ]);
  const note = loaded.data && `in the last ${plural(loaded.data.rows.length, 'revision')}${prefix && ' of this prefix'}`;
  return html`<${Card} title="Writers" note=${note}>${whenLoaded(loaded, render, 2)}<//>${limit.dialog}`;
}
