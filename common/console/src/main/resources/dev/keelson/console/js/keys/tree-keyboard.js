// Keyboard operation of the tree, after the WAI-ARIA tree pattern. The tree is one tab stop.

/** @typedef {{currentTarget: HTMLElement, target: HTMLElement}} InTree */

/** @param {HTMLElement} tree */
const itemsOf = (tree) => [.../** @type {NodeListOf<HTMLElement>} */ (tree.querySelectorAll('[role=treeitem]'))];

/** @param {KeyboardEvent & InTree} event */
function onKeyDown(event) {
  const item = event.target;
  const items = itemsOf(event.currentTarget);
  const index = items.indexOf(item);
  const toggle = () => /** @type {HTMLElement | null} */ (item.querySelector('.twist'))?.click();
  const parent = () => items.slice(0, index).findLast((other) => Number(other.ariaLevel) < Number(item.ariaLevel));
  /** @type {Partial<Record<string, () => void>>} */
  const actions = {
    ArrowDown: () => items[index + 1]?.focus(),
    ArrowUp: () => items[index - 1]?.focus(),
    ArrowRight: () => (item.ariaExpanded === 'true' ? items[index + 1]?.focus() : toggle()),
    ArrowLeft: () => (item.ariaExpanded === 'true' ? toggle() : parent()?.focus()),
    Home: () => items[0]?.focus(),
    End: () => items.at(-1)?.focus(),
    Enter: () => item.click(),
    ' ': () => item.click(),
  };
  const action = actions[event.key];
  if (!action || event.altKey || event.ctrlKey || event.metaKey) return;
  event.preventDefault();
  action();
}

/** @param {FocusEvent & InTree} event */
function onFocusIn({ currentTarget: tree, target }) {
  // Otherwise Shift+Tab would stop at the tree, which passes the focus back to an item.
  tree.tabIndex = -1;
  const items = itemsOf(tree);
  if (target === tree)
    (items.find((item) => item.ariaSelected === 'true') ?? items[0])?.focus({ preventScroll: !tree.matches(':focus-visible') });
}

/** @param {FocusEvent & InTree} event */
function onFocusOut({ currentTarget: tree }) {
  tree.tabIndex = 0;
}

export const treeKeyboard = { onKeyDown, onFocusIn, onFocusOut };
