// Creates a key, and never overwrites an existing one.
import { useState } from 'preact/hooks';
import { go } from '../core/address.js';
import { escaped, fromText, unescaped } from '../core/bytes.js';
import { rev } from '../core/format.js';
import { useAction } from '../core/loading.js';
import { mayWrite, useSession } from '../core/session.js';
import { preparePut, sendPut } from '../core/writes.js';
import { Input, onValue } from '../parts/controls.js';
import { Dialog } from '../parts/dialog.js';
import { html } from '../parts/html.js';
import { keyText } from '../parts/text.js';
import { toast } from '../parts/toast.js';
import { selection } from './selection.js';

/** @param {{prefix: import('../core/bytes.js').Bytes, onClose: () => void}} props */
export function NewKeyDialog({ prefix, onClose }) {
  const session = useSession();
  const [name, setName] = useState(escaped(prefix));
  const [text, setText] = useState('');
  const action = useAction();
  const key = unescaped(name);
  const allowed = key !== '' && mayWrite(session, key);
  const run = () =>
    action.run(async () => {
      const revision = await sendPut(await preparePut(key, fromText(text)));
      if (!revision) throw new Error('A key with this name already exists.');
      toast(`Created at revision ${rev(revision)}`);
      go(selection({ key }));
      onClose();
    });
  const escapes =
    key === fromText(name)
      ? 'Write \\xNN for a byte that you cannot type.'
      : html`The key is ${keyText(key)}. Write \\x5c for a backslash.`;
  const hint = key && !allowed ? 'Your roles do not allow you to write this key.' : escapes;
  return html`
    <${Dialog} title="New key" onClose=${onClose} action=${action} submit=${{ label: 'Create', run, disabled: !allowed }}>
      <${Input} label="Key" class="key" autofocus hint=${hint} value=${name} onChange=${setName} />
      <label class="labelled"><span>Value</span><textarea spellcheck=${false} value=${text} onInput=${onValue(setText)} /></label>
    <//>`;
}
