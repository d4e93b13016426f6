// The picture of the cluster: the leader on the left, linked to the other members on the right.
import { linkWith } from '../core/address.js';
import { count, duration, hexId, latency, num } from '../core/format.js';
import { meter, tag } from '../parts/controls.js';
import { classes, html } from '../parts/html.js';
import { Card } from '../parts/layout.js';
import { safe } from '../parts/text.js';

const CARD_HEIGHT = 88;
const ROW_HEIGHT = 112;
const LAGGING_ENTRIES = 1000;
const LAGGING_MILLIS = 1000;
const ROLES = { LEADER: 'Leader', FOLLOWER: 'Follower', CANDIDATE: 'No leader', LEARNER: 'Learner' };

/** A member has no name until it has started. @param {Api.Member} member */
export const memberName = (member) => safe(member.name || hexId(member.id));

/** @param {Api.Member} member */
export function roleTag({ role, contact, shedding, not_ready }) {
  if (contact === 'NO_RESPONSE') return tag('No response', 'bad');
  if (shedding) return tag('Shedding', 'bad');
  if (not_ready) return tag(role === 'LEADER' ? 'Leader, not ready' : 'Not ready', 'bad');
  return tag(role ? ROLES[role] : 'Voter', role === 'LEADER' ? 'accent' : role === 'CANDIDATE' ? 'warn' : 'quiet');
}

/** @param {Api.Member} member */
function linkState({ connected, contact, lag_entries, lag_millis, round_trip_micros }) {
  if (!connected) return { tone: 'bad', text: 'Disconnected' };
  if (contact === 'NO_RESPONSE') return { tone: 'bad', text: 'No response' };
  const trip = round_trip_micros && latency(num(round_trip_micros) / 1000);
  if (num(lag_millis) >= LAGGING_MILLIS) return { tone: 'warn', text: `${latency(num(lag_millis))} behind`, trip };
  const lag = num(lag_entries);
  const text = contact ? 'Connected' : lag ? `${count(lag)} behind` : 'Up to date';
  return { tone: lag >= LAGGING_ENTRIES && 'warn', text, trip };
}

/** @param {{member: Api.Member, leads: boolean, top?: number}} props */
function Member({ member, leads, top }) {
  const used = 1 - num(member.disk_free_bytes) / num(member.disk_total_bytes);
  const isDown = member.contact === 'NO_RESPONSE' || member.shedding || member.not_ready;
  const tone = isDown ? 'bad' : member.role === 'CANDIDATE' || member.conditions?.length ? 'warn' : 'good';
  const walSync = member.wal_sync_micros ? latency(num(member.wal_sync_micros) / 1000) : '–';
  const figures = () => html`
    <dl>
      <dt>WAL sync</dt><dd>${member.conditions?.includes('wal_stalled') ? tag('Stalled', 'bad') : walSync}</dd>
      <dt>Disk</dt><dd>${member.disk_total_bytes ? html`${meter(used, used > 0.9 ? 'warn' : '')}${Math.round(100 * used)}%` : '–'}</dd>
    </dl>`;
  const reason =
    member.contact === 'OLDER_RELEASE' ? 'Runs an older release, which reports no figures.' : 'Did not respond within one second.';
  return html`
    <a class=${classes('member', leads && 'leads', member.role === 'LEARNER' && 'learner')} style=${{ top: top === undefined ? '' : `${top}px` }} href=${linkWith({ member: member.id })}>
      <span class="name"><i class="dot ${tone}" /><b class="clip">${memberName(member)}</b>${roleTag(member)}</span>
      ${member.contact ? html`<p class="dim small">${reason}</p>` : figures()}
    </a>`;
}

/** @param {Api.Member[]} followers @param {number} height */
function links(followers, height) {
  const states = followers.map((member, index) => ({ ...linkState(member), y: index * ROW_HEIGHT + CARD_HEIGHT / 2 }));
  const middle = height / 2;
  return html`
    <div class="links">
      <svg viewBox="0 0 100 ${height}" preserveAspectRatio="none" aria-hidden="true">
        ${states.map(({ tone, y }) => html`<path class=${classes(tone)} d="M0 ${middle}C50 ${middle} 42 ${y} 100 ${y}" />`)}
      </svg>
      ${states.length > 0 && html`<i class="joint start" style=${{ top: `${middle}px` }} />`}
      ${states.map(
        ({ tone, text, trip, y }) => html`
          <i class=${classes('joint', tone)} style=${{ top: `${y}px` }} />
          <span class=${classes('link', tone)} style=${{ top: `${y > middle ? y + 6 : y - 26}px` }}><b>${text}</b>${trip && html`<span class="optional"> · ${trip}</span>`}</span>`,
      )}
    </div>`;
}

/** @param {{state: Api.Cluster}} props */
export function Members({ state }) {
  const members = state.members ?? [];
  const leader = members.find((member) => member.id === state.leader_id);
  if (!leader) {
    return html`
      <${Card} title="Members" note="no leader is elected">
        <div class="cluster leaderless">${members.map((member) => html`<${Member} key=${member.id} member=${member} />`)}</div>
      <//>`;
  }
  const followers = members.filter((member) => member !== leader);
  const height = Math.max(0, followers.length - 1) * ROW_HEIGHT + CARD_HEIGHT;
  const top = (/** @type {Api.Member} */ member) =>
    member === leader ? (height - CARD_HEIGHT) / 2 : followers.indexOf(member) * ROW_HEIGHT;
  const since = state.leader_since_millis
    ? `has led for ${duration((num(state.now_millis) - num(state.leader_since_millis)) / 1000)},`
    : 'leads';
  return html`
    <${Card} title="Members" note=${html`${memberName(leader)} ${since} in term ${count(state.header.raft_term)}`}>
      <div class="cluster" style=${{ height: `${height}px` }}>
        ${members.map((member) => html`<${Member} key=${member.id} member=${member} leads=${member === leader} top=${top(member)} />`)}
        ${links(followers, height)}
      </div>
    <//>`;
}
