// Shows the plan of an undo or an import, writes it, and reports the outcome.
import { useState } from 'preact/hooks';
import { link } from '../core/address.js';
import { count, plural } from '../core/format.js';
import { useAction, useLoad } from '../core/loading.js';
import { batchesOf, writePlan, writes } from '../core/plans.js';
import { tag } from './controls.js';
import { Dialog } from './dialog.js';
import { html } from './html.js';
import { failure, Notice, skeleton } from './states.js';
import { keyText } from './text.js';

/** @typedef {import('../core/plans.js').Plan} Plan */
/** @typedef {import('../core/plans.js').Outcome} Outcome */
/** @typedef {import('./html.js').Children} Children */

const LISTED_KEYS = 200;

/** @type {[import('../core/plans.js').Action, string, import('./controls.js').Tone, string?][]} */
const ACTIONS = [
  ['create', 'Create', 'good'],
  ['restore', 'Restore', 'good'],
  ['overwrite', 'Overwrite', 'warn'],
  ['delete', 'Delete', 'bad'],
  ['conflict', 'Skip', 'quiet', 'with a newer change'],
  ['lease_ended', 'Skip', 'quiet', 'whose lease has expired or was revoked'],
  ['live_lease', 'Skip', 'quiet', 'of a live lease, such as a lock'],
  ['leased', 'Skip', 'quiet', 'with a lease'],
  ['denied', 'Skip', 'quiet', 'that you may not write'],
  ['too_large', 'Skip', 'quiet', 'above the request limit of the members'],
];

/** @param {import('../core/plans.js').Step[]} steps */
const stepList = (steps) =>
  ACTIONS.map(([action, verb, tone, reason]) => {
    const keys = steps.filter((step) => step.action === action).map((step) => step.key);
    return (
      keys.length > 0 &&
      html`
        <div class="plan" data-action=${action}>
          <p>${tag(verb, tone)} <b>${plural(keys.length, 'key')}</b> ${reason}</p>
          <ul tabindex="0" aria-label="${verb} ${reason ?? ''}">
            ${keys.slice(0, LISTED_KEYS).map((key) => html`<li>${keyText(key)}</li>`)}
            ${keys.length > LISTED_KEYS && html`<li class="dim">and ${count(keys.length - LISTED_KEYS)} more</li>`}
          </ul>
        </div>`
    );
  });

/** @param {import('../core/bytes.js').Bytes} prefix */
export const registryWarning = (prefix) =>
  ('/registry/'.startsWith(prefix) || prefix.startsWith('/registry/')) &&
  html`<${Notice} tone="warn">Changing keys below /registry/ bypasses the Kubernetes API server, including its validation and admission control.<//>`;

/** @param {Plan} plan */
function preview(plan) {
  const [transactions, written] = [batchesOf(plan).length, plan.steps.filter(writes)];
  const how =
    transactions === 1
      ? 'in one atomic transaction'
      : `in ${transactions} transactions. It is not atomic: clients see the keys change in parts`;
  return html`
    ${written.some(({ key }) => key.startsWith('/registry/')) && registryWarning('/registry/')}
    ${stepList(plan.steps)}
    <p role="status">
      ${plan.unchanged > 0 && `Already in the wanted state: ${plural(plan.unchanged, 'key')}. `}
      ${transactions ? `This changes ${plural(written.length, 'key')} ${how}.` : 'Nothing to write.'}
    </p>`;
}

/** @param {Outcome} outcome @param {string} state @param {import('./controls.js').Tone} tone */
const result = ({ written, revisions, skipped, unchecked }, state, tone) => html`
  <div role="status">
    <${Notice} tone=${skipped.length > 0 ? 'warn' : tone}>
      <b>${state}: ${plural(written, 'key')} changed${skipped.length > 0 && `, ${count(skipped.length)} skipped`}.</b>
      ${revisions.map((revision) => html` <a href=${link('changes', { undo: revision })}>Revision ${revision}</a>`)}
      ${unchecked && ' The store was compacted after the plan, so a key was restored even if it was deleted again in that time.'}
    <//>
  </div>
  ${stepList(skipped)}`;

/**
 * @param {object} props
 * @param {Children} props.title
 * @param {string} props.verb
 * @param {(signal: AbortSignal) => Promise<Plan | null>} props.plan null while there is nothing to plan
 * @param {unknown[]} props.inputs from which the plan is made
 * @param {() => void} props.onClose
 * @param {Children} props.children the options, which are hidden once the plan is written
 * @param {(failed: boolean) => Children} [props.alternative] what to do outside the page
 */
export function PlanDialog({ title, verb, plan, inputs, onClose, children, alternative }) {
  const [outcome, setOutcome] = useState(/** @type {Outcome | undefined} */ (undefined));
  const [done, setDone] = useState(false);

  const { data, error } = useLoad(plan, inputs, 0);
  const action = useAction();
  const run = () =>
    action.run(async () => {
      if (!data) return;
      // A retry keeps the plan, because the store may have compacted its values by then.
      await writePlan(data, outcome, setOutcome);
      setDone(true);
    });
  if (done && outcome)
    return html`<${Dialog} title=${title} onClose=${onClose}>${result(outcome, 'Done', 'good')}<footer class="row"><button type="button" class="primary" onClick=${onClose}>Done</button></footer><//>`;

  const submit = { label: outcome ? 'Retry' : verb, run, disabled: !data?.steps.some(writes) };
  return html`
    <${Dialog} title=${title} onClose=${action.busy ? undefined : onClose} action=${action} submit=${submit}>
      ${!outcome && children}
      ${outcome && result(outcome, action.busy ? 'In progress' : 'Stopped', action.busy ? 'accent' : 'warn')}
      ${error ? failure(error) : data === undefined ? skeleton(2) : data && !outcome && preview(data)}
      
      ${alternative?.(Boolean(error))}
    <//>`;
}
