// The Access view: users, roles, and what a user may do with a key.
import { useState } from 'preact/hooks';
import { change } from '../core/address.js';
import { escaped, fromText, toBase64, toText, unescaped } from '../core/bytes.js';
import { plural } from '../core/format.js';
import { rights } from '../core/inspect.js';
import { useLoad } from '../core/loading.js';
import { useSession } from '../core/session.js';
import { Command } from '../parts/command.js';
import { Input, onSubmit, onValue, tag } from '../parts/controls.js';
import { html } from '../parts/html.js';
import { Card, Heading, table } from '../parts/layout.js';
import { rangeName } from '../parts/names.js';
import { Empty, Notice, whenLoaded } from '../parts/states.js';
import { keyText, safe } from '../parts/text.js';

const KINDS = { READ: 'Read', WRITE: 'Write', READWRITE: 'Read and write' };

/** @param {Api.Role[]} roles */
export function permissionTable(roles) {
  const rows = roles.flatMap(({ name, permissions = [] }) => {
    if (name === 'root') return [{ name, keys: 'All keys, and administration', kind: KINDS.READWRITE }];
    const granted = permissions.map((each) => ({ name, keys: rangeName(each), kind: KINDS[each.permType ?? 'READ'] }));
    return granted.length ? granted : [{ name, keys: html`<span class="dim">No permissions</span>`, kind: '' }];
  });
  if (rows.length === 0) return html`<${Empty} name="lock" title="No roles" />`;
  return table(rows, [
    ['Role', (row) => safe(row.name)],
    ['Keys', (row) => row.keys, 'wide'],
    ['Access', (row) => row.kind && tag(row.kind, row.kind === KINDS.READ ? 'quiet' : 'accent'), 'n'],
  ]);
}

/** @param {{user: string, name: import('../core/bytes.js').Bytes}} props */
function Decision({ user, name }) {
  const loaded = useLoad((signal) => rights({ user, key: toBase64(name) }, signal), [user, name]);
  const render = (/** @type {Api.Rights} */ { access: { may_read, may_write, grants = [] } = {} }) => {
    const may = may_read
      ? may_write
        ? 'may read and write'
        : 'may read, but not write'
      : may_write
        ? 'may write, but not read'
        : 'may neither read nor write';
    return html`
      <${Notice} tone=${may_read || may_write ? 'good' : 'quiet'}><b>${safe(user)} ${may}</b> ${keyText(name)}.${grants.length === 0 && ' No role of this user covers the key.'}<//>
      ${grants.length > 0 && permissionTable(grants.map(({ role, permission }) => ({ name: role, permissions: permission && [permission] })))}`;
  };
  return html`<div class="stack" role="status">${whenLoaded(loaded, render, 1)}</div>`;
}

/** @param {{users: string[], params: import('../core/address.js').Params}} props */
function Check({ users, params }) {
  const asked = users.find((each) => each === toText(params.user ?? ''));
  const [user, setUser] = useState(asked ?? users[0] ?? '');
  const [key, setKey] = useState(escaped(params.key ?? ''));
  return html`
    <${Card} title="Check access" note="may this user read or write this key?">
      <div class="stack">
        <form class="check" onSubmit=${onSubmit(() => change({ user: fromText(user), key: unescaped(key) }))}>
          <label class="labelled">
            <span>User</span>
            <select value=${user} onChange=${onValue(setUser)}>${users.map((each) => html`<option value=${each}>${escaped(fromText(each))}</option>`)}</select>
          </label>
          <${Input} label="Key" class="key" required value=${key} onChange=${setKey} />
          <button class="primary">Check</button>
        </form>
        ${asked && params.key && html`<${Decision} user=${asked} name=${params.key} />`}
      </div>
    <//>`;
}

/** @param {Api.User[]} users */
const userTable = (users) =>
  users.length === 0
    ? html`<${Empty} name="access" title="No users"><${Command} name="user add" operands=${['root']} /><//>`
    : table(users, [
        ['User', (user) => safe(user.name)],
        ['Roles', ({ roles }) => roles?.map((role) => html`${tag(safe(role))} `) ?? html`<span class="dim">None</span>`, 'wide'],
        ['Signs in with', (user) => (user.no_password ? 'Certificate' : 'Password'), 'n dim'],
      ]);

/** @param {{params: import('../core/address.js').Params}} props */
export function Access({ params }) {
  const { root } = useSession();
  const loaded = useLoad((signal) => rights({ list: root }, signal), [root], 5000);
  const render = (/** @type {Api.Rights} */ { auth_enabled, user, users = [], roles = [], own_roles = [] }) => {
    const names = (root ? users.map((each) => each.name) : [user]).filter((name) => name !== undefined);
    return html`
      ${
        !auth_enabled &&
        html`
        <${Notice} tone="warn"><b>Authentication is off.</b> Every client may read and write all keys. Users and roles apply after <code class="key">keelson auth enable</code>.<//>`
      }
      ${names.length > 0 && html`<${Check} users=${names} params=${params} />`}
      ${
        root
          ? html`
          <div class="pair even">
            <${Card} title="Users" note=${plural(users.length, 'user')}>${userTable(users)}<//>
            <${Card} title="Roles" note=${plural(roles.length, 'role')}>${permissionTable(roles)}<//>
          </div>`
          : html`<${Card} title="Your permissions" note="other users and roles require the root role">${permissionTable(own_roles)}<//>`
      }`;
  };
  return html`
    <div class="page">
      <${Heading} title="Access" note="Who may read and write which keys" />
      ${whenLoaded(loaded, render, 6)}
    </div>`;
}
