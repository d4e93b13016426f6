// A command for copying. It addresses the cluster and the user of the page, whatever the shell's defaults are.
import { fromText } from '../core/bytes.js';
import { connectionFlags } from '../core/gateway.js';
import { useSession } from '../core/session.js';
import { command } from '../core/shell.js';
import { useStore } from '../core/store.js';
import { copy, IconButton } from './controls.js';
import { html } from './html.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */

/** @param {string[]} [further] endpoints to try after that of the page @returns {Bytes[]} */
export function useConnectionFlags(further = []) {
  const { user, by_certificate } = useSession();
  const [endpoints = '', ...tls] = useStore(connectionFlags);
  // The text after a colon would be read as the password.
  const login = user && !by_certificate && !user.includes(':') ? [`--user=${fromText(user)}`] : [];
  return [[endpoints, ...further.map(fromText)].join(','), ...tls, ...login];
}

/** Keeps the browser from breaking a line after the dashes of a flag. @param {string} line */
const words = (line) => line.split(/( )/).map((word) => (word.startsWith('-') ? html`<span class="flag">${word}</span>` : word));

/** A command that needs no cluster, or already names it. @param {{line: string | null}} props */
export const CommandLine = ({ line }) =>
  line === null
    ? html`<p class="dim">No command is available, because a shell cannot pass a key that contains a zero byte.</p>`
    : html`
      <div class="command">
        <code class="key stored">${words(line)}</code>
        <${IconButton} name="copy" label="Copy command" class="plain" onClick=${() => copy(line)} />
      </div>`;

/** @param {{name: string, operands: Bytes[], flags?: Bytes[], endpoints?: string[]}} props */
export const Command = ({ name, operands, flags = [], endpoints }) =>
  html`<${CommandLine} line=${command(name, operands, [...flags, ...useConnectionFlags(endpoints)])} />`;
