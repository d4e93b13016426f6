// The quotas by prefix, and the dialog that sets one.
import { useState } from 'preact/hooks';
import { fromBase64, toText } from '../core/bytes.js';
import { count, num, plural, size } from '../core/format.js';
import { call } from '../core/gateway.js';
import { useAction, useLoad } from '../core/loading.js';
import { useSession } from '../core/session.js';
import { IconButton, Input, meter, Switch, tag } from '../parts/controls.js';
import { Dialog } from '../parts/dialog.js';
import { html } from '../parts/html.js';
import { Card, table } from '../parts/layout.js';
import { Empty, whenLoaded } from '../parts/states.js';
import { keyText, safe } from '../parts/text.js';
import { toast } from '../parts/toast.js';

const UNITS = ['', 'KiB', 'MiB', 'GiB', 'TiB'];

/** @type {{field: 'max_bytes' | 'max_keys' | 'writes_per_second' | 'read_bytes_per_second', label: string, bytes?: boolean, show: (limit: string) => string}[]} */
const LIMITS = [
  { field: 'max_bytes', label: 'Size', bytes: true, show: size },
  { field: 'max_keys', label: 'Keys', show: (limit) => plural(limit, 'key') },
  { field: 'writes_per_second', label: 'Writes per second', show: (limit) => `${plural(limit, 'write')}/s` },
  { field: 'read_bytes_per_second', label: 'Bytes read per second', bytes: true, show: (limit) => `${size(limit)}/s read` },
];

/** The largest unit that represents the limit exactly. @param {string | undefined} limit @param {boolean | undefined} bytes */
function limitText(limit, bytes) {
  if (!limit || !bytes) return limit ?? '';
  const unit = UNITS.findLastIndex((_, power) => BigInt(limit) % 1024n ** BigInt(power) === 0n);
  return `${BigInt(limit) / 1024n ** BigInt(unit)}${UNITS[unit]}`;
}

/** @param {string} text @param {(typeof LIMITS)[number]} limit */
function parseLimit(text, { label, bytes }) {
  const [, digits, unit = ''] = /^(\d+) ?([KMGT]iB)?$/.exec(text.trim() || '0') ?? [];
  if (!digits || (unit && !bytes))
    throw new Error(`${label} must be a whole number${bytes ? ', optionally with KiB, MiB, GiB or TiB' : ''}.`);
  return String(BigInt(digits) * 1024n ** BigInt(UNITS.indexOf(unit)));
}

/** @param {{rule: Api.QuotaRule, onClose: () => void}} props */
function SetDialog({ rule, onClose }) {
  const [pattern, setPattern] = useState(rule.pattern ?? '');
  const [texts, setTexts] = useState(LIMITS.map(({ field, bytes }) => limitText(rule[field], bytes)));
  const [warnOnly, setWarnOnly] = useState(Boolean(rule.warn_only));
  const action = useAction();
  const run = () =>
    action.run(async () => {
      const limits = Object.fromEntries(LIMITS.map((limit, index) => [limit.field, parseLimit(texts[index] ?? '', limit)]));
      await call('keelson/quota/set', { rule: { pattern, warn_only: warnOnly, ...limits } });
      toast('Quota set');
      onClose();
    });
  return html`
    <${Dialog} title="Set a quota" onClose=${onClose} action=${action} submit=${{ label: 'Set quota', run, disabled: !pattern }}>
      <${Input} label="Prefix" class="key" autofocus hint="With * for one segment, each matching prefix gets its own quota." value=${pattern} onChange=${setPattern} />
      <div class="pair even">
        ${LIMITS.map(
          ({ label, bytes }, index) => html`
            <${Input} label=${label} placeholder=${bytes ? 'No limit, or such as 512MiB' : 'No limit'} value=${texts[index]} onChange=${(/** @type {string} */ text) => setTexts(texts.with(index, text))} />`,
        )}
      </div>
      <${Switch} label="Only warn, and reject nothing" checked=${warnOnly} onChange=${setWarnOnly} />
    <//>`;
}

/** @param {{rule: Api.QuotaRule, onClose: () => void}} props */
function RemoveDialog({ rule: { pattern }, onClose }) {
  const action = useAction();
  const run = () => action.run(() => call('keelson/quota/delete', { pattern }).then(onClose));
  return html`
    <${Dialog} title="Remove this quota?" onClose=${onClose} action=${action} submit=${{ label: 'Remove', danger: true, run }}>
      <p>The limits for <span class="key">${safe(pattern)}</span> will no longer apply. No keys are deleted.</p>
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
  const loaded = useLoad(
    (signal) => /** @type {Promise<Api.Quotas>} */ (call('keelson/quota/list', { max_prefixes: 1 }, signal)),
    [],
    5000,
  );
  const close = () => setDialog({});
  const buttons = (/** @type {Api.Quota} */ { rule }) => html`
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
  const set = html`<button type="button" class="compact" onClick=${() => setDialog({ edit: { pattern: toText(prefix) } })}>Set a quota…</button>`;
  return html`
    <${Card} title="Quotas" action=${set}>${whenLoaded(loaded, render, 2)}<//>
    ${edit && html`<${SetDialog} rule=${edit} onClose=${close} />`}
    ${remove && html`<${RemoveDialog} rule=${remove} onClose=${close} />`}`;
}

/** @param {{prefix: import('../core/bytes.js').Bytes}} props */
export function Quotas({ prefix }) {
  if (!useSession().no_leader) return html`<${QuotaList} prefix=${prefix} />`;
  return html`<${Card} title="Quotas"><${Empty} name="usage" title="Quotas are unavailable" text="Listing them requires a majority." /><//>`;
}
