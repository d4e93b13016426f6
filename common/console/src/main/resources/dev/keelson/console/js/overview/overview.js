// The first view: is the cluster healthy, what is in it, and who loads it?
import { change } from '../core/address.js';
import { ago, num, rev } from '../core/format.js';
import { cluster } from '../core/inspect.js';
import { useKept, useLoad } from '../core/loading.js';
import { useSession } from '../core/session.js';
import { Choice, moreLink } from '../parts/controls.js';
import { html } from '../parts/html.js';
import { icon } from '../parts/icon.js';
import { Card, Heading } from '../parts/layout.js';
import { whenLoaded } from '../parts/states.js';
import { safe } from '../parts/text.js';
import { permissionTable } from '../views/access.js';
import { Charts } from './charts.js';
import { Findings } from './findings.js';
import { MemberDialog } from './member-dialog.js';
import { Members } from './members.js';
import { BusiestClients, LargestPrefixes } from './summaries.js';

const PERIODS = [
  ['', '15 min'],
  ['3600', '1 hour'],
  ['86400', '24 hours'],
];

/** @param {'good' | 'warn' | 'bad'} tone */
const seal = (tone) => html`<span class="seal ${tone}">${icon(tone === 'good' ? 'check' : 'warn')}</span>`;

/** @param {{params: import('../core/address.js').Params}} props */
export function Overview({ params }) {
  return html`<div class="page overview"><${useSession().root ? ClusterOverview : UserOverview} params=${params} /></div>`;
}

/** @param {{params: import('../core/address.js').Params}} props */
function ClusterOverview({ params }) {
  const period = PERIODS.find(([seconds]) => seconds === params.period)?.[0] ?? '';
  const loaded = useKept(useLoad((signal) => cluster({ series_seconds: Number(period) || 900 }, signal), [period]));
  const render = (/** @type {Api.Cluster} */ state) => {
    const { verdict = {}, members = [] } = state;
    const tone = verdict.state === 'HEALTHY' ? 'good' : verdict.state === 'DEGRADED' ? 'warn' : 'bad';
    const selected = members.find((member) => member.id === params.member);
    return html`
      <${Heading} title=${verdict.summary} note=${summary(state)} sign=${seal(tone)}>
        <${Choice} label="Period of the charts" options=${PERIODS} value=${period} onChange=${(/** @type {string} */ value) => change({ period: value })} />
      <//>
      <${Findings} findings=${state.findings ?? []} />
      <div class="pair"><${Members} state=${state} /><${Charts} series=${state.series} missing=${members.filter((member) => member.contact)} /></div>
      <div class="pair"><${LargestPrefixes} /><${BusiestClients} /></div>
      ${selected && html`<${MemberDialog} member=${selected} members=${members} onClose=${() => change({ member: '' })} />`}`;
  };
  return whenLoaded(loaded, render, 12);
}

/** @param {Api.Cluster} state */
function summary({ verdict, header, checks_pending, members = [] }) {
  const backups = members.flatMap((member) => member.backups ?? []);
  const lastFull = Math.max(0, ...backups.map((each) => num(each.last_full_millis)));
  let backup = members.some((member) => member.contact) ? 'backup state unknown' : 'no continuous backups';
  if (backups.length) backup = 'no backup yet';
  if (backups.some((each) => each.failing_since_millis)) backup = 'backups are failing';
  else if (lastFull) backup = `last full backup ${ago(lastFull)}`;
  return `${verdict?.voters_responding ?? 0} of ${verdict?.voters} voters respond · revision ${rev(header.revision)} · ${backup}${checks_pending ? ' · checks in progress' : ''}`;
}

function UserOverview() {
  const session = useSession();
  const note = html`${safe(session.member_name)} is at revision ${rev(session.header.revision)} · the state of the members requires the root role`;
  return html`
    <${Heading} title=${session.no_leader ? 'This member has no leader' : 'The cluster has a leader'} note=${note} sign=${seal(session.no_leader ? 'bad' : 'good')} />
    <div class="pair">
      <${LargestPrefixes} />
      <${Card} title="Your permissions" action=${moreLink('#access', 'Access')}>${permissionTable(session.own_roles ?? [])}<//>
    </div>`;
}
