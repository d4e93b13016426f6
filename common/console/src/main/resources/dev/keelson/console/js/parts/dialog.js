// A modal dialog. The browser keeps the focus inside it, and closes it on Escape.
import { useId, useLayoutEffect, useRef } from 'preact/hooks';
import { IconButton, onSubmit } from './controls.js';
import { classes, html } from './html.js';
import { failure } from './states.js';

/**
 * @param {object} props
 * @param {import('./html.js').Children} props.title
 * @param {() => void} props.onClose
 * @param {{label: string, run: () => void, disabled?: boolean, danger?: boolean}} [props.submit]
 * @param {{busy: boolean, error?: Error}} [props.action]
 * @param {boolean} [props.wide]
 * @param {import('./html.js').Children} props.children
 */
export function Dialog({ title, onClose, submit, action, wide, children }) {
  const element = useRef(/** @type {HTMLDialogElement | null} */ (null));
  const id = useId();
  useLayoutEffect(() => {
    const dialog = element.current;
    dialog?.showModal();
    return () => dialog?.close();
  }, []);
  // The event also arrives after the dialog has been removed, and must not close its successor.
  const closed = () => element.current?.isConnected && onClose();
  return html`
    <dialog ref=${element} class=${classes(wide && 'wide')} aria-labelledby=${id} onClose=${closed}>
      <form onSubmit=${onSubmit(() => submit?.run())}>
        <header class="row">
          <h2 id=${id}>${title}</h2>
          <${IconButton} name="close" label="Close" class="plain push" onClick=${onClose} />
        </header>
        ${children}
        ${failure(action?.error)}
        ${submit && html`
          <footer class="row">
            <button type="button" onClick=${onClose}>Cancel</button>
            <button class=${submit.danger ? 'danger' : 'primary'} disabled=${submit.disabled || action?.busy}>${submit.label}</button>
          </footer>`}
      </form>
    </dialog>`;
}
