// The findings of `keelson doctor`, each with its advice.
import { useState } from 'preact/hooks';
import { link } from '../core/address.js';
import { fromBase64 } from '../core/bytes.js';
import { plural } from '../core/format.js';
import { addressed } from '../core/shell.js';
import { CommandLine, useConnectionFlags } from '../parts/command.js';
import { Dialog } from '../parts/dialog.js';
import { html } from '../parts/html.js';
import { Notice } from '../parts/states.js';
import { safe } from '../parts/text.js';

const SHOWN_AT_FIRST = 2;

/** @param {Api.Level | undefined} level */
export const toneOf = (level) => (level === 'ACT_NOW' ? 'bad' : level === 'WARNING' ? 'warn' : 'quiet');

/** @param {Api.Finding} finding */
const sentence = ({ about, problem }) => html`<b>${/^(cluster$|quota )/.test(about ?? '') && 'The '}${safe(about)}</b> ${safe(problem)}.`;

/** @param {{findings: Api.Finding[]}} props */
export function Findings({ findings }) {
  const [all, setAll] = useState(false);
  const [opened, open] = useState(/** @type {Api.Finding | null} */ (null));
  const flags = useConnectionFlags();
  const shown = all ? findings : findings.slice(0, SHOWN_AT_FIRST);
  const actions = (/** @type {Api.Finding} */ finding) => html`
    ${finding.prefix && html`<a class="button" href=${link('usage', { prefix: fromBase64(finding.prefix) })}>Show usage</a>`}
    <button type="button" onClick=${() => open(finding)}>What to do…</button>`;
  return html`
    ${
      shown.length > 0 &&
      html`
      <section class="findings" aria-label="Findings">
        ${shown.map((finding) => html`<${Notice} tone=${toneOf(finding.level)} actions=${actions(finding)}>${sentence(finding)}<//>`)}
        ${
          shown.length < findings.length &&
          html`
          <button type="button" class="plain compact" onClick=${() => setAll(true)}>Show ${plural(findings.length - shown.length, 'more finding')}</button>`
        }
      </section>`
    }
    ${
      opened &&
      html`
      <${Dialog} title="What to do" onClose=${() => open(null)}>
        <${Notice} tone=${toneOf(opened.level)}>${sentence(opened)}<//>
        <p>${(opened.advice ?? '').split('`').map((part, index) => (index % 2 ? html`<code class="key">${safe(addressed(part, []))}</code>` : safe(part)))}</p>
        ${opened.commands?.map((line) => html`<${CommandLine} line=${addressed(line, flags)} />`)}
      <//>`
    }`;
}
