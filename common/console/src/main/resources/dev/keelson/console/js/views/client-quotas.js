// The quotas of clients, and the dialog that limits or blocks one.
import { useState } from 'preact/hooks';
import { clock, plural, size } from '../core/format.js';
import { call } from '../core/gateway.js';
import { asError, useAction, useLoad } from '../core/loading.js';
import { limitText, parseLimit } from '../core/quantities.js';
import { useSession } from '../core/session.js';
import { Choice, IconButton, Input, Switch, tag } from '../parts/controls.js';
import { Dialog } from '../parts/dialog.js';
import { html } from '../parts/html.js';
import { Card, table } from '../parts/layout.js';
import { selectorText } from '../parts/names.js';
import { Notice, whenLoaded } from '../parts/states.js';
import { safe } from '../parts/text.js';
import { toast } from '../parts/toast.js';
import { listQuotas, RemoveDialog } from './quotas.js';

const MODES = [
  ['limit', 'Limit the rate'],
  ['block', 'Block'],
];
const PERIODS = [
  ['900', '15 min'],
  ['3600', '1 hour'],
  ['86400', '24 hours'],
  ['0', 'No expiry'],
];
const WRITES = { label: 'Writes per second' };
const READS = { label: 'Bytes read per second', bytes: true };

/** @param {Api.QuotaRule} rule */
const limitsOf = ({ blocked, writes_per_second: writes, read_bytes_per_second: reads, warn_only }) =>
  [blocked && 'Blocked', writes && `${plural(writes, 'write')}/s`, reads && `${size(reads)}/s read`, warn_only && 'warn only']
    .filter(Boolean)
    .join(' · ');

/** @param {Api.ClientSelector} selector */
const whom = ({ name, address }) =>
  html`${name ? html`<b>${safe(name)}</b>` : 'every client'} at ${address ? html`<b>${safe(address)}</b>` : 'any address'}`;

/** @param {Api.Quotas | undefined} list @param {Api.ClientSelector} client */
const ruleOf = (list, { name, address }) =>
  list?.client_quotas?.find(({ rule, expired }) => !expired && rule?.client?.name === name && rule?.client?.address === address)?.rule;

/** @param {Api.ClientSelector} client @param {boolean} blocked @param {string} writes @param {string} reads @param {boolean} warn_only @returns {{rule?: Api.QuotaRule, error?: Error}} */
function parseRule(client, blocked, writes, reads, warn_only) {
  try {
    const rates = blocked ? {} : { writes_per_second: parseLimit(writes, WRITES), read_bytes_per_second: parseLimit(reads, READS) };
    return blocked || rates.writes_per_second || rates.read_bytes_per_second ? { rule: { client, blocked, warn_only, ...rates } } : {};
  } catch (error) {
    return { error: asError(error) };
  }
}

/** A quota is replaced as a whole, so fields that you do not edit show the stored one. @param {{client: Api.ClientSelector, onClose: () => void}} props */
function LimitDialog({ client: { name, address }, onClose }) {
  const [edited, setEdited] = useState(
    /** @type {{scope?: string, mode?: string, writes?: string, reads?: string, period?: string, warnOnly?: boolean}} */ ({}),
  );
  const [attempt, setAttempt] = useState(0);
  const list = useLoad(listQuotas, [attempt], 0);
  const action = useAction();
  const { scope = !name ? 'address' : address && ruleOf(list.data, { name, address }) ? 'both' : 'name' } = edited;
  const client = { name: scope === 'address' ? undefined : name, address: scope === 'name' ? undefined : address };
  const stored = ruleOf(list.data, client);
  const {
    mode = stored?.blocked ? 'block' : 'limit',
    warnOnly = Boolean(stored?.warn_only && (mode === 'limit' || stored.blocked)),
    writes = stored ? limitText(stored.writes_per_second) : '1',
    reads = limitText(stored?.read_bytes_per_second, true),
  } = edited;
  const { period: chosen = 'kept' } = edited;
  const period = chosen === 'kept' && !stored ? '3600' : chosen;
  const { rule, error } = parseRule(client, mode === 'block', writes, reads, warnOnly);
  const edit = (/** @type {string} */ field) => (/** @type {string | boolean} */ value) => setEdited({ ...edited, [field]: value });
  const run = () =>
    action.run(async () => {
      if (JSON.stringify(ruleOf(await listQuotas(), client)) !== JSON.stringify(stored)) {
        setAttempt(attempt + 1);
        throw new Error('Nothing was saved, because the quota has changed. Check the new limits and try again.');
      }
      await call(
        'keelson/quota/set',
        period === 'kept' ? { rule: { ...rule, expires_millis: stored?.expires_millis } } : { rule, ttl_seconds: period },
      );
      toast(warnOnly ? 'Quota saved. It only warns' : mode === 'block' ? 'Client blocked' : 'Client limited');
      onClose();
    });
  const preview = () => html`
    ${stored && html`<${Notice} tone="warn">This replaces the current quota: ${limitsOf(stored)}, ${stored.expires_millis ? `until ${clock(stored.expires_millis)}` : 'without expiry'}.<//>`}
    ${!client.name && html`<${Notice} tone="warn">This includes every program at that address, and this page if it connects from there.<//>`}
    <p role="status" class=${error && 'bad toned'}>
      ${error?.message ?? (rule ? html`${limitsOf(rule)} for ${whom(client)}${rule.blocked ? '' : ', on each member'}. Lease renewals, logins and changes of quotas still pass.` : 'Enter at least one rate.')}
    </p>`;
  const scopes = [
    ['name', 'By name'],
    ['both', 'By name and address'],
    ['address', 'By address'],
  ];
  return html`
    <${Dialog} title="Limit this client" onClose=${onClose} action=${action} submit=${{ label: mode === 'block' ? 'Block client' : 'Limit client', danger: mode === 'block', run, disabled: !rule || !list.data }}>
      ${name && address && html`<div class="row"><${Choice} label="Applies" options=${scopes} value=${scope} onChange=${edit('scope')} /></div>`}
      <div class="row"><${Choice} label="Effect" options=${MODES} value=${mode} onChange=${edit('mode')} /></div>
      ${
        mode === 'limit' &&
        html`
        <div class="pair even">
          <${Input} label=${WRITES.label} placeholder="No limit" value=${writes} onChange=${edit('writes')} />
          <${Input} label=${READS.label} placeholder="No limit, or such as 1MiB" value=${reads} onChange=${edit('reads')} />
        </div>`
      }
      <div class="row wrapped"><span class="dim">Expires after</span><${Choice} label="Expires after" options=${stored ? [['kept', 'Unchanged'], ...PERIODS] : PERIODS} value=${period} onChange=${edit('period')} /></div>
      <${Switch} label="Only warn, and reject nothing" checked=${warnOnly} onChange=${edit('warnOnly')} />
      ${whenLoaded(list, preview, 1)}
    <//>`;
}

/** Returns a function that renders a button for a client, and the dialog. The dialog outlives a row that leaves its table. */
export function useLimitDialog() {
  const { root, read_only, no_leader } = useSession();
  const [client, setClient] = useState(/** @type {Api.ClientSelector | undefined} */ (undefined));
  /** @param {Api.ClientSelector} selector @param {string} [label] */
  const button = (selector, label = 'Limit…') =>
    root &&
    !read_only &&
    html`<button type="button" class="compact" disabled=${no_leader} onClick=${() => setClient(selector)}>${label}</button>`;
  return { button, dialog: client && html`<${LimitDialog} client=${client} onClose=${() => setClient(undefined)} />` };
}

/** Shows nothing while there are none. @param {{of?: Api.ClientSelector}} props only those that apply to this client */
export function ClientQuotas({ of }) {
  const { read_only, no_leader } = useSession();
  const [remove, setRemove] = useState(/** @type {Api.QuotaRule | undefined} */ (undefined));
  const limit = useLimitDialog();
  const { data } = useLoad(async (signal) => (no_leader ? undefined : listQuotas(signal)), [no_leader], 5000);
  const applies = (/** @type {Api.ClientSelector} */ { name, address }) =>
    !of || ((!name || name === of.name) && (!address || address === of.address));
  const quotas = (data?.client_quotas ?? [])
    .map(({ rule = {}, expired }) => ({ rule, client: rule.client ?? {}, expired }))
    .filter(({ client }) => applies(client));
  const rows = table(quotas, [
    ['Client', ({ client }) => html`<span class="wrapped" title=${selectorText(client)}>${whom(client)}</span>`, 'wide'],
    ['Limits', ({ rule, expired }) => tag(limitsOf(rule), expired ? 'quiet' : rule.blocked ? 'bad' : 'warn')],
    ['Expires', ({ rule, expired }) => (expired ? 'Expired' : rule.expires_millis ? clock(rule.expires_millis) : 'Never'), 'dim optional'],
    [
      html`<span class="unseen">Actions</span>`,
      ({ rule, client }) =>
        !read_only &&
        html`<span class="row">${limit.button(client, 'Change…')}<${IconButton} name="trash" label="Remove limit" class="plain" onClick=${() => setRemove(rule)} /></span>`,
    ],
  ]);
  return html`
    ${quotas.length > 0 && html`<${Card} title="Limited clients">${rows}<//>`}
    ${limit.dialog}
    ${remove && html`<${RemoveDialog} rule=${remove} onClose=${() => setRemove(undefined)} />`}`;
}
