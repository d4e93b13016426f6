// The views, in the order of the sidebar.
import { Keys } from '../keys/keys.js';
import { Overview } from '../overview/overview.js';
import { Access } from '../views/access.js';
import { Backups } from '../views/backups.js';
import { Changes } from '../views/changes.js';
import { Clients } from '../views/clients.js';
import { Leases } from '../views/leases.js';
import { Usage } from '../views/usage.js';

/**
 * @typedef {object} View
 * @property {import('../parts/icon.js').IconName} name in the address, and of the icon
 * @property {string} title
 * @property {string} group
 * @property {import('preact').FunctionComponent<{params: import('../core/address.js').Params}>} component
 * @property {boolean} [rootOnly]
 */

/** @type {View[]} */
export const VIEWS = [
  { name: 'overview', title: 'Overview', group: '', component: Overview },
  { name: 'keys', title: 'Keys', group: 'Data', component: Keys },
  { name: 'changes', title: 'Changes', group: 'Data', component: Changes },
  { name: 'leases', title: 'Leases', group: 'Data', component: Leases },
  { name: 'usage', title: 'Usage', group: 'Load', component: Usage },
  { name: 'clients', title: 'Clients', group: 'Load', component: Clients, rootOnly: true },
  { name: 'backups', title: 'Backups', group: 'Cluster', component: Backups, rootOnly: true },
  { name: 'access', title: 'Access', group: 'Cluster', component: Access },
];
