// The Backups view: what can be restored, and the command that restores it.
import { change } from '../core/address.js';
import { fromText } from '../core/bytes.js';
import { ago, clock, count, duration, num, rev, size } from '../core/format.js';
import { cluster } from '../core/inspect.js';
import { useLoad } from '../core/loading.js';
import { command } from '../core/shell.js';
import { Findings } from '../overview/findings.js';
import { Command, CommandLine } from '../parts/command.js';
import { onValue, tag } from '../parts/controls.js';
import { html } from '../parts/html.js';
import { Card, figures, Heading, table } from '../parts/layout.js';
import { Empty, Notice, skeleton, whenLoaded } from '../parts/states.js';
import { safe } from '../parts/text.js';

/** @typedef {Api.BackupState & {member: string}} State */
/** @typedef {{span: Api.BackupSpan, state: State, first: number, last: number}} Period times in whole seconds */

/** Members that share a location report the same periods. @param {State[]} states @returns {Period[]} */
function periodsOf(states) {
  const all = states.flatMap((state) =>
    (state.listing?.spans ?? []).map((span) => ({
      span,
      state,
      first: Math.ceil(num(span.first_millis) / 1000),
      last: Math.ceil(num(span.last_millis) / 1000),
    })),
  );
  all.sort((a, b) => a.last - b.last);
  const distinct = new Map(
    all.map((period) => [JSON.stringify([period.state.location, period.span.history, period.span.first_revision]), period]),
  );
  return [...distinct.values()].sort((a, b) => b.last - a.last);
}

/** @param {{periods: Period[], chosen: number}} props */
function TimeLine({ periods, chosen }) {
  const [start, end] = [Math.min(...periods.map((each) => each.first)), Math.max(...periods.map((each) => each.last))];
  const moment = Math.min(end, Math.max(start, chosen || end));
  const share = (/** @type {number} */ seconds) => `${(100 * seconds) / Math.max(1, end - start)}%`;
  const period = periods.find(({ first, last }) => first <= moment && moment <= last);
  const histories = new Set(periods.filter((each) => each.state.location === period?.state.location).map((each) => each.span.history));
  const flags = [
    moment < end && `--time=${new Date(moment * 1000).toISOString().replace('.000', '')}`,
    histories.size > 1 && `--timeline=${period?.span.history}`,
    period?.state.listing?.encrypted && '--identity=FILE',
    '--data-dir=restored',
  ].filter((flag) => typeof flag === 'string');
  // Dragging must not fill the browser's history.
  const choose = (/** @type {string} */ time) => change({ time: Number(time) < end ? time : '' }, { replace: true });
  return html`
    <div class="stack">
      <div class="time-line">
        <div class="track">${periods.map(({ first, last }) => html`<i style=${{ left: share(first - start), width: end > start ? share(last - first) : '100%' }} />`)}</div>
        <input type="range" aria-label="Time to restore" aria-valuetext=${clock(moment * 1000)} min=${start} max=${end} value=${moment} onInput=${onValue(choose)} />
        <div class="row dim small"><span>${clock(start * 1000)}</span><span class="push">${clock(end * 1000)}</span></div>
      </div>
      ${
        period
          ? html`
          <div class="labelled">
            <span>${moment < end ? `Restore the state of ${clock(moment * 1000)}` : 'Restore the newest state'}</span>
            <${CommandLine} line=${command('snapshot restore', [fromText(period.state.location ?? '')], flags)} />
            <span class="dim small">Run it on a machine that can read this location, such as ${safe(period.state.member)}. It creates the data directory of a new cluster, and does not change this cluster.</span>
          </div>`
          : html`<${Notice} tone="warn">${clock(moment * 1000)} is in a gap between backups, and cannot be restored.<//>`
      }
    </div>`;
}

/** @param {State[]} states @param {Period[]} periods */
function totals(states, periods) {
  const [newest] = states.toSorted((a, b) => num(b.last_full_millis) - num(a.last_full_millis));
  const [trial] = states.flatMap((state) => state.last_trial ?? []).sort((a, b) => num(b.time_millis) - num(a.time_millis));
  const oldest = Math.min(...periods.map((each) => each.first));
  const unsaved = Math.max(...states.map((state) => num(state.unsaved_seconds)));
  return figures([
    ['Oldest restore point', periods.length ? ago(oldest * 1000) : '–', periods.length ? clock(oldest * 1000) : 'none listed yet'],
    ['Last full backup', newest?.last_full_millis ? ago(newest.last_full_millis) : 'None yet', size(newest?.last_full_bytes)],
    ['Oldest unsaved change', unsaved >= 1 ? duration(unsaved) : unsaved ? 'Under 1 second' : 'None', 'not yet in any backup'],
    trial
      ? [
          'Last trial restore',
          html`<span class="toned ${trial.error ? 'bad' : 'good'}">${trial.error ? 'Failed' : 'Passed'}</span>`,
          trial.error ? safe(trial.error) : `${ago(trial.time_millis)}, up to revision ${rev(trial.revision)}`,
        ]
      : [
          'Last trial restore',
          'None yet',
          states.some((state) => state.listing?.encrypted) ? 'not possible with encryption' : 'runs once a day',
        ],
  ]);
}

/** @param {Api.Member} member @param {Api.Finding[]} findings */
function stateOf({ name, contact, backups }, findings) {
  if (contact) return 'Unknown';
  if (!backups) return tag('Off', 'warn');
  if (backups.failing_since_millis) return tag(`Failing since ${clock(backups.failing_since_millis)}`, 'bad');
  return findings.some(({ about, level }) => about === name && level) ? tag('Needs attention', 'warn') : tag('Working', 'good');
}

/** @param {Api.Cluster} cluster @param {number} chosen */
function backups({ members = [], findings: all = [] }, chosen) {
  const states = members.flatMap((member) => (member.backups ? { ...member.backups, member: member.name ?? '' } : []));
  if (!states.length) return members.some((member) => member.contact) ? locations(members, []) : NOT_CONFIGURED;
  const findings = all.filter(({ problem }) => problem?.includes('backup'));
  const periods = periodsOf(states);
  const problems = new Set(states.flatMap((state) => state.listing?.problems ?? []));
  const none = states.some((state) => state.listing)
    ? html`<${Empty} name="backups" title="No backup yet" text="The first full backup has not been listed yet." />`
    : skeleton(3);
  return html`
    <${Findings} findings=${findings} />
    ${[...problems].map((problem) => html`<${Notice} tone="warn">${safe(problem)}<//>`)}
    ${totals(states, periods)}
    <${Card} title="Point-in-time restore" note="move the marker to choose a time">${periods.length ? html`<${TimeLine} periods=${periods} chosen=${chosen} />` : none}<//>
    ${
      periods.length > 0 &&
      html`
      <${Card} title="Restorable periods">
        ${table(periods, [
          ['From', ({ span }) => clock(span.first_millis), 'time'],
          ['To', ({ span }) => clock(span.last_millis), 'time'],
          ['Revisions', ({ span }) => `${rev(span.first_revision)} to ${rev(span.last_revision)}`, 'wide'],
          ['Timeline', ({ span }) => safe(span.history), 'key dim optional'],
          ['Full backups', ({ span }) => count(span.full_backups), 'n optional'],
        ])}
        <footer>This list comes from the names and headers of the files. To check their content, run <code class="key">keelson snapshot verify</code>.</footer>
      <//>`
    }
    ${locations(members, findings)}`;
}

/** @param {Api.Member[]} members @param {Api.Finding[]} findings */
function locations(members, findings) {
  return html`
    <${Card} title="Locations">
      ${table(members, [
        ['Member', (member) => safe(member.name)],
        ['Location', (member) => safe(member.backups?.location), 'wide key'],
        ['State', (member) => stateOf(member, findings), 'n'],
      ])}
    <//>`;
}

const NOT_CONFIGURED = html`
  <div class="card">
    <${Empty} name="backups" title="Continuous backups are off" text="Start every member with --backup-dir=DIR to be able to restore any revision. To save one snapshot now, run this command.">
      <${Command} name="snapshot save" operands=${['backup.db']} />
    <//>
  </div>`;

/** @param {{params: import('../core/address.js').Params}} props */
export function Backups({ params }) {
  const loaded = useLoad((signal) => cluster({ backup_spans: true }, signal), []);
  const render = (/** @type {Api.Cluster} */ data) => backups(data, Number(params.time));
  return html`
    <div class="page">
      <${Heading} title="Backups" note="What can be restored, and how" />
      ${whenLoaded(loaded, render, 8)}
    </div>`;
}
