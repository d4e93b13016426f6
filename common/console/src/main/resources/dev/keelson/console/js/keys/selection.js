// The address of a selection in the Keys view. It keeps the state of the tree.
import { linkWith } from '../core/address.js';

/** @param {import('../core/address.js').Params} target */
export const selection = (target) => linkWith({ key: '', prefix: '', version: '', against: '', pane: '', ...target });
