// A modal dialog. The browser keeps the focus inside it, and closes it on Escape.

import { useId, useLayoutEffect, useRef } from 'preact/hooks';
import { useSession } from '../core/session.js';
import { IconButton, onSubmit } from './controls.js';
import { classes, html } from './html.js';
import { clusterName } from './names.js';
import { failure } from './states.js';
import { safe } from './text.js';

/**
 * @param {object} props
 * @param {import('./html.js').Children} props.title
 * @param {() => void} [props.onClose] without it, the dialog cannot be closed
 * @param {string} [props.cancel] the label of the button that closes it
 * @param {{label: string, run: () => void, disabled?: boolean, danger?: boolean}} [props.submit]
 * @param {{busy: boolean, error?: Error}} [props.action]
 * @param {boolean} [props.wide]
 * @param {import('./html.js').Children} props.children
 */
export function Dialog({ title, onClose, cancel = 'Cancel', submit, action, wide, children }) {
  const element = useRef(/** @type {HTMLDialogElement | null} */ (null));
  const id = useId();
  const session = useSession();
  useLayoutEffect(() => {
    const dialog = element.current;
    dialog?.showModal();
    return () => dialog?.close();
  }, []);
  // The event also arrives after the dialog has been removed, and must not close its successor.
  const closed = () => element.current?.isConnected && (onClose ? onClose() : element.current.showModal());
  return html`
    <dialog ref=${element} class=${classes(wide && 'wide')} aria-labelledby=${id} onClose=${closed}>
      <form onSubmit=${onSubmit(() => submit?.run())}>
        <header class="row">
          <h2 id=${id}>${title}</h2>
          ${onClose && html`<${IconButton} name="close" label="Close" class="plain push" onClick=${onClose} />`}
        </header>
        ${children}
        ${failure(action?.error)}
        ${
          submit &&
          html`
          <footer class="row">
            <span class="dim small clip target">Cluster <b>${safe(clusterName(session))}</b></span>
            <button type="button" onClick=${onClose}>${cancel}</button>
            <button class=${submit.danger ? 'danger' : 'primary'} disabled=${submit.disabled || action?.busy}>${submit.label}</button>
          </footer>`
        }
      </form>
    </dialog>`;
}
