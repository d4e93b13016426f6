// The quotas by prefix, and the dialog that sets one.

import { useState } from 'preact/hooks';
import { fromBase64, isUtf8, toText } from '../core/bytes.js';
import { count, num, plural, size } from '../core/format.js';
import { call } from '../core/gateway.js';
import { asError, useAction, useLoad } from '../core/loading.js';
import { limitText, parseLimit } from '../core/quantities.js';
import { useSession } from '../core/session.js';
import { IconButton, Input, meter, Switch, tag } from '../parts/controls.js';
import { Dialog } from '../parts/dialog.js';
import { html } from '../parts/html.js';
import { Card, table } from '../parts/layout.js';
import { selectorText } from '../parts/names.js';
import { Empty, whenLoaded } from '../parts/states.js';
import { keyText, safe } from '../parts/text.js';
import { toast } from '../parts/toast.js';

/** @type {{field: 'max_bytes' | 'max_keys' | 'writes_per_second' | 'read_bytes_per_second', label: string, bytes?: boolean, show: (limit: string) => string}[]} */
const LIMITS = [
  { field: 'max_bytes', label: 'Size', bytes: true, show: size },
  { field: 'max_keys', label: 'Keys', show: (limit) => plural(limit, 'key') },
  { field: 'writes_per_second', label: 'Writes per second', show: (limit) => `${plural(limit, 'write')}/s` },
  { field: 'read_bytes_per_second', label: 'Bytes read per second', bytes: true, show: (limit) => `${size(limit)}/s read` },
];

/** @param {string} pattern @param {string[]} texts in the order of LIMITS @param {boolean} warn_only @returns {{rule?: Api.QuotaRule, error?: Error}} */
function parseRule(pattern, texts, warn_only) {
  try {
    const limits = LIMITS.map((limit, index) => [limit.field, parseLimit(texts[index] ?? '', limit)]);
    return limits.some(([, limit]) => limit) ? { rule: { pattern, warn_only, ...Object.fromEntries(limits) } } : {};
  } catch (error) {
    return { error: asError(error) };
  }
}

/** @param {AbortSignal} [signal] @returns {Promise<Api.Quotas>} */
export const listQuotas = (signal) => call('keelson/quota/list', { max_prefixes: 1 }, signal);

/** @param {Api.Quotas | undefined} list @param {string} pattern */
const ruleOf = (list, pattern) => list?.quotas?.find(({ rule }) => rule?.pattern === pattern)?.rule;

/** Compares the rule that is sent with the rule that it replaces. @param {Api.QuotaRule} rule @param {Api.QuotaRule | undefined} stored */
function rulePreview(rule, stored) {
  const rows = LIMITS.filter(({ field }) => rule[field] || stored?.[field]);
  const cell = (/** @type {Api.QuotaRule | undefined} */ of, /** @type {(typeof LIMITS)[number]} */ { field, bytes }) =>
    limitText(of?.[field], bytes) || 'No limit';
  return html`
    <div class="labelled" role="group" aria-label="Preview">
      <span>${stored ? 'Changes the' : 'Creates a'} quota for <span class="key">${safe(rule.pattern)}</span>, which ${rule.warn_only ? 'only warns' : 'is enforced'}</span>
      ${table(rows, [
        ['Limit', (limit) => html`${limit.label} ${!rule[limit.field] && tag('Removed', 'bad')}`, 'wide'],
        ['Now', (limit) => cell(stored, limit), 'n dim'],
        ['New', (limit) => cell(rule, limit), 'n'],
      ])}
    </div>`;
}

/** A quota is replaced as a whole, so fields that you do not edit show the stored quota of the prefix. @param {{initial: Api.QuotaRule, onClose: () => void}} props */
function SetDialog({ initial, onClose }) {
  const [pattern, setPattern] = useState(initial.pattern ?? '');
  const [edited, setEdited] = useState(/** @type {Partial<Record<string, string>>} */ ({}));
  const [switched, setSwitched] = useState(/** @type {boolean | undefined} */ (undefined));
  const [attempt, setAttempt] = useState(0);
  const list = useLoad(listQuotas, [attempt], 0);
  const action = useAction();
  const stored = ruleOf(list.data, pattern);
  const base = stored ?? initial;
  const texts = LIMITS.map(({ field, bytes }) => edited[field] ?? limitText(base[field], bytes));
  const warnOnly = switched ?? Boolean(base.warn_only);
  const { rule, error } = parseRule(pattern, texts, warnOnly);
  const run = () =>
    action.run(async () => {
      if (JSON.stringify(ruleOf(await listQuotas(), pattern)) !== JSON.stringify(stored)) {
        setAttempt(attempt + 1);
        throw new Error('Nothing was saved, because the quota has changed. Check the new limits and try again.');
      }
      await call('keelson/quota/set', { rule });
      toast('Quota set');
      onClose();
    });
  const preview = () =>
    error
      ? html`<p class="bad toned" role="status">${error.message}</p>`
      : rule && pattern
        ? rulePreview(rule, stored)
        : html`<p class="dim">Enter a prefix and at least one limit.</p>`;
  return html`
    <${Dialog} title="Set a quota" onClose=${onClose} action=${action} submit=${{ label: 'Set quota', run, disabled: !pattern || !rule || !list.data }}>
      <${Input} label="Prefix" class="key" autofocus hint="With * for one segment, each matching prefix gets its own quota." value=${pattern} onChange=${setPattern} />
      <div class="pair even">
        ${LIMITS.map(
          ({ field, label, bytes }, index) => html`
            <${Input} label=${label} placeholder=${bytes ? 'No limit, or such as 512MiB' : 'No limit'} value=${texts[index]} onChange=${(/** @type {string} */ text) => setEdited({ ...edited, [field]: text })} />`,
        )}
      </div>
      <${Switch} label="Only warn, and reject nothing" checked=${warnOnly} onChange=${setSwitched} />
      ${whenLoaded(list, preview, 1)}
    <//>`;
}

/** @param {{rule: Api.QuotaRule, onClose: () => void}} props */
export function RemoveDialog({ rule: { pattern, client }, onClose }) {
  const action = useAction();
  const run = () => action.run(() => call('keelson/quota/delete', { pattern, client }).then(onClose));
  return html`
    <${Dialog} title="Remove this quota?" onClose=${onClose} action=${action} submit=${{ label: 'Remove', danger: true, run }}>
      <p>The limits for <span class="key">${safe(client ? selectorText(client) : pattern)}</span> will no longer apply. No keys are deleted.</p>
    <//>`;
}

/** @param {Api.Quota} quota */
function fullness({ rule = {}, prefixes: [fullest] = [], counting }) {
  if (counting) return tag('Counting');
  if (!rule.max_bytes && !rule.max_keys) return '–';
  const share = Math.max(
    num(fullest?.bytes) / (num(rule.max_bytes) || Number.POSITIVE_INFINITY),
    num(fullest?.keys) / (num(rule.max_keys) || Number.POSITIVE_INFINITY),
  );
  return html`${meter(share, share >= 1 ? 'bad' : share >= 0.8 ? 'warn' : 'accent')} ${count(100 * share)}%`;
}

/** @param {{prefix: import('../core/bytes.js').Bytes}} props */
function QuotaList({ prefix }) {
  const [{ edit, remove }, setDialog] = useState(/** @type {{edit?: Api.QuotaRule, remove?: Api.QuotaRule}} */ ({}));
  const { read_only } = useSession();
  const loaded = useLoad(listQuotas, [], 5000);
  const close = () => setDialog({});
  const buttons = (/** @type {Api.Quota} */ { rule }) =>
    !read_only &&
    html`
    <span class="row">
      <${IconButton} name="edit" label="Change quota" class="plain" onClick=${() => setDialog({ edit: rule })} />
      <${IconButton} name="trash" label="Remove quota" class="plain" onClick=${() => setDialog({ remove: rule })} />
    </span>`;
  const render = (/** @type {Api.Quotas} */ { quotas }) =>
    quotas
      ? table(quotas, [
          ['Prefix', ({ rule }) => html`<span class="key">${safe(rule?.pattern)}</span> ${rule?.warn_only && tag('Warn only')}`, 'wide'],
          ['Limits', ({ rule }) => LIMITS.flatMap(({ field, show }) => (rule?.[field] ? show(rule[field]) : [])).join(' · ')],
          ['Fullest prefix', ({ prefixes }) => keyText(fromBase64(prefixes?.[0]?.prefix)), 'dim optional'],
          ['Used', fullness, 'n'],
          [html`<span class="unseen">Actions</span>`, buttons],
        ])
      : html`<${Empty} name="usage" title="No quotas" text="A quota keeps one prefix from filling or overloading the whole store." />`;
  const set =
    !read_only &&
    html`<button type="button" class="compact" onClick=${() => setDialog({ edit: { pattern: isUtf8(prefix) ? toText(prefix) : '' } })}>Set a quota…</button>`;
  return html`
    <${Card} title="Quotas" action=${set}>${whenLoaded(loaded, render, 2)}<//>
    ${edit && html`<${SetDialog} initial=${edit} onClose=${close} />`}
    ${remove && html`<${RemoveDialog} rule=${remove} onClose=${close} />`}`;
}

/** @param {{prefix: import('../core/bytes.js').Bytes}} props */
export function Quotas({ prefix }) {
  if (!useSession().no_leader) return html`<${QuotaList} prefix=${prefix} />`;
  return html`<${Card} title="Quotas"><${Empty} name="usage" title="Quotas are unavailable" text="Listing them requires a majority." /><//>`;
}
