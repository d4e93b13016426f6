// The details of one member: its version, certificates and recent events.
import { ago, clock, duration, hexId, num, rev, size } from '../core/format.js';
import { useSession } from '../core/session.js';
import { Command } from '../parts/command.js';
import { facts, tag } from '../parts/controls.js';
import { Dialog } from '../parts/dialog.js';
import { html } from '../parts/html.js';
import { table } from '../parts/layout.js';
import { safe } from '../parts/text.js';
import { toneOf } from './findings.js';
import { memberName, roleTag } from './members.js';

/** @param {Api.Certificate} certificate */
function validity({ problem, expires_millis }) {
  const seconds = (num(expires_millis) - Date.now()) / 1000;
  if (problem) return html`<span class="bad toned">${safe(problem)}</span>`;
  if (seconds <= 0) return tag('Expired', 'bad');
  return tag(`Expires in ${duration(seconds)}`, seconds < 30 * 86400 ? 'warn' : 'quiet');
}

/** @param {string[]} urls */
const addresses = (urls = []) => urls.map((url) => html`<p class="key">${safe(url)}</p>`);

/** @param {{member: Api.Member, members: Api.Member[], onClose: () => void}} props */
export function MemberDialog({ member, members, onClose }) {
  const { header } = useSession();
  const { certificates = [], events = [], status } = member;
  const id = hexId(member.id);
  // Only the leader transfers leadership, and a learner changes no members. Another cluster would not know the ID.
  const serving = members.find((each) => each.id === header.member_id);
  const leader = serving?.role === 'LEADER' ? [] : members.find((each) => each.role === 'LEADER')?.client_urls?.slice(0, 1);
  const voter = serving?.role === 'LEARNER' ? leader : [];
  return html`
    <${Dialog} wide title=${html`<span class="row">${memberName(member)}${roleTag(member)}</span>`} onClose=${onClose}>
      ${facts([
        ['ID', html`<span class="key">${id}</span>`],
        ['Client URLs', addresses(member.client_urls)],
        ['Peer URLs', addresses(member.peer_urls)],
      ])}
      ${
        status &&
        facts([
          ['Version', safe(member.version)],
          ['Started', ago(member.started_millis)],
          ['Revision', rev(status.header?.revision)],
          ['Store size', size(status.dbSize)],
          ['Free disk space', size(member.disk_free_bytes)],
        ])
      }
      ${
        certificates.length > 0 &&
        table(certificates, [
          ['Certificate for', (each) => safe(each.used_for)],
          ['File', (each) => html`<span class="key dim">${safe(each.file)}</span>`, 'wide'],
          ['Validity', validity, 'n'],
        ])
      }
      ${
        events.length > 0 &&
        table(events, [
          ['Time', (event) => html`<span class="dim">${clock(event.time_millis)}</span>`],
          [
            'Recent events',
            (event) =>
              html`${event.level && tag(event.level === 'ACT_NOW' ? 'Urgent' : 'Warning', toneOf(event.level))} ${safe(event.text)}`,
            'wide',
          ],
        ])
      }
      ${member.role === 'FOLLOWER' && html`<div class="labelled"><span>Make this member the leader</span><${Command} name="move-leader" operands=${[id]} endpoints=${leader} /></div>`}
      ${member.role === 'LEARNER' && html`<div class="labelled"><span>Promote this learner to a voter</span><${Command} name="member promote" operands=${[id]} endpoints=${voter} /></div>`}
      <div class="labelled"><span>Remove this member permanently</span><${Command} name="member remove" operands=${[id]} endpoints=${voter} /></div>
    <//>`;
}
