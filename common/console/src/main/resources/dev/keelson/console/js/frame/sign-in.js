// Asks for a name and password: on a page at first, and in a dialog when the token has expired.
import { useState } from 'preact/hooks';
import { signIn, signOut } from '../core/gateway.js';
import { useAction } from '../core/loading.js';
import { useSession } from '../core/session.js';
import { Input, onSubmit } from '../parts/controls.js';
import { Dialog } from '../parts/dialog.js';
import { html } from '../parts/html.js';
import { Brand } from '../parts/icon.js';
import { failure } from '../parts/states.js';

/** @param {string} user */
function useCredentials(user) {
  const [name, setName] = useState(user);
  const [password, setPassword] = useState('');
  const action = useAction();
  const fields = html`
    <${Input} label="User" autocomplete="username" required autofocus=${!user} value=${name} onChange=${setName} />
    <${Input} label="Password" type="password" autocomplete="current-password" autofocus=${Boolean(user)} value=${password} onChange=${setPassword} />`;
  return { fields, action, run: () => action.run(() => signIn(name, password)) };
}

export function SignInPage() {
  const { fields, action, run } = useCredentials('');
  return html`
    <main class="entrance">
      <${Brand} />
      <form class="card" onSubmit=${onSubmit(run)}>
        <div><h1>Sign in</h1><p class="dim">Use the name and password of a user of this cluster.</p></div>
        ${fields}
        ${failure(action.error)}
        <button class="primary" disabled=${action.busy}>Sign in</button>
      </form>
    </main>`;
}

export function SignInDialog() {
  const { user = '', auth_enabled } = useSession();
  const { fields, action, run } = useCredentials(user);
  const reason = auth_enabled
    ? 'Your session has expired. Unsaved changes are kept if you sign in as the same user.'
    : 'Authentication has been enabled. Unsaved changes are kept while you sign in.';
  return html`
    <${Dialog} title=${auth_enabled ? 'Sign in again' : 'Sign in'} action=${action}>
      <p>${reason}</p>
      ${fields}
      <footer class="row">
        <button type="button" onClick=${signOut}>Sign out</button>
        <button class="primary" disabled=${action.busy} onClick=${run}>Sign in</button>
      </footer>
    <//>`;
}
