// Unsaved edits. They stay in memory while you look at other keys or sign in again.
import { isUtf8 } from '../core/bytes.js';
import { value } from '../core/inspect.js';
import { useSession } from '../core/session.js';
import { createStore, useStore } from '../core/store.js';
import { bytesOf, draftText } from './draft-text.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */

/**
 * @typedef {object} DraftOrigin
 * @property {import('../core/inspect.js').Content} base the stored value from which the edit started
 * @property {boolean} reveal
 * @property {string} [user] the author, unless authentication was off
 */
/** @typedef {import('./draft-text.js').DraftText & DraftOrigin} Draft */

const drafts = createStore(/** @type {Map<Bytes, Draft>} */ (new Map()));

addEventListener('beforeunload', (event) => {
  if ([...drafts.get().values()].some((draft) => bytesOf(draft) !== draft.base.bytes)) event.preventDefault();
});

/** @param {Bytes} key @param {Draft | undefined} draft */
export function setDraft(key, draft) {
  const next = new Map(drafts.get());
  if (draft) next.set(key, draft);
  else next.delete(key);
  drafts.set(next);
}

/** @param {Bytes} key */
export function useDraft(key) {
  const { user, auth_enabled } = useSession();
  const draft = useStore(drafts).get(key);
  const foreign = auth_enabled && draft?.user && draft.user !== user;
  return foreign ? undefined : draft;
}

/** @param {Bytes} key @param {boolean} reveal @param {string | undefined} user @param {Bytes} [uploaded] replaces the text */
export async function startDraft(key, reveal, user, uploaded) {
  const base = await value(key, { rendering: 'RAW', reveal, linearizable: true });
  if (!base.version || base.version.deleted) throw new Error('The key has been deleted.');
  if (base.masked) throw new Error('Reveal the value before you edit it.');
  const bytes = uploaded ?? base.bytes;
  setDraft(key, { ...draftText(bytes, !isUtf8(bytes)), base, reveal, user });
}
