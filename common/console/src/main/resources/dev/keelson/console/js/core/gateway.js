// Calls the JSON gateway of the member that served the page, and holds the tab's credentials.
import { fromBase64 } from './bytes.js';
import { hexId } from './format.js';
import { createStore } from './store.js';

const TIMEOUT_MILLIS = 20_000;
const UNAUTHENTICATED = 16;
const OLD_AUTH_REVISION = /"etcdserver: revision of auth store is old"/;
const OTHER_CLUSTER = 'keelson: the endpoint belongs to another cluster';
const REFUSED_BY_PROXY = 'the endpoint belongs to another cluster than ';

/** When the member last responded, if it is unreachable now; otherwise 0. */
export const disconnectedSince = createStore(0);

/** Whether the member has refused the token, or requires one. */
export const signInNeeded = createStore(false);

let lastResponse = Date.now();

/** If the calls reach another cluster than the one that the page shows, the cause and the remedy; otherwise empty. */
export const otherCluster = createStore('');

/** Whether `keelson ui --read-only` serves the page. */
export const readOnly = createStore(false);

const port = location.port || (location.protocol === 'https:' ? '443' : '80');

/** The flags with which a command reaches this cluster, `--endpoints` first. `keelson ui` reports its own. */
export const connectionFlags = createStore([`--endpoints=${location.protocol}//${location.hostname}:${port}`]);

const query = new URLSearchParams(location.search);

// The page stays with the cluster that responds first, or with the one from which a link has led here.
let clusterId = /^[0-9a-f]{1,16}$/.exec(query.get('cluster') ?? '')?.[0];

// `keelson ui` prints an address with a token. It must not stay in an address that may be shared.
const proxyToken = query.get('token');
if (proxyToken) sessionStorage.setItem('proxy-token', proxyToken);
if (proxyToken || clusterId) history.replaceState(null, '', location.pathname + location.hash);

/** Members refuse a call for another cluster. Older ones only reveal it in their response. @param {boolean} ok @param {string} text */
function isOfOtherCluster(ok, text) {
  if (!ok) return text.includes(`"${OTHER_CLUSTER}"`);
  const id = /^\{"header":\{"cluster_id":"(\d+)"/.exec(text)?.[1];
  if (id) clusterId ??= hexId(id);
  return id !== undefined && hexId(id) !== clusterId;
}

export class CallError extends Error {
  /** @param {string} message @param {number} code the gRPC status, or 0 if there was no response */
  constructor(message, code) {
    super(message.replace(/^(etcdserver|keelson): /, ''));
    this.code = code;
  }
}

/** @param {unknown} error */
export const isDenied = (error) => error instanceof CallError && error.code === 7;

/** @param {unknown} error */
export const isNotFound = (error) => error instanceof CallError && error.code === 5;

/** @param {string} path @param {object} request @param {string | null} token @param {AbortSignal} [signal] */
async function post(path, request, token, signal) {
  const headers = new Headers({ 'Content-Type': 'application/json' });
  const proxy = sessionStorage.getItem('proxy-token');
  if (token) headers.set('Authorization', token);
  if (proxy) headers.set('Keelson-Ui-Token', proxy);
  if (clusterId) headers.set('Grpc-Metadata-Keelson-Cluster-Id', clusterId);
  const timeout = AbortSignal.timeout(TIMEOUT_MILLIS);
  let foreign = '';
  try {
    const response = await fetch(`../v3/${path}`, {
      method: 'POST',
      headers,
      body: JSON.stringify(request),
      signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
    });
    const text = await response.text();
    if (response.status === 502 && text.includes(REFUSED_BY_PROXY)) {
      foreign = 'keelson ui reaches only another cluster. If this cluster was restored or replaced, start keelson ui again.';
    } else if (isOfOtherCluster(response.ok, text)) {
      foreign = 'This address leads to another cluster. Reload the page to open that cluster.';
    }
    if (foreign || response.status === 502 || (response.status > 502 && !text.startsWith('{'))) throw new Error(text);
    const flags = response.headers.get('Keelson-Ui-Flags');
    if (flags) connectionFlags.set(fromBase64(flags).split('\0'));
    if (flags) readOnly.set(response.headers.has('Keelson-Ui-Read-Only'));
    lastResponse = Date.now();
    disconnectedSince.set(0);
    return { ok: response.ok, text };
  } catch (error) {
    if (signal?.aborted) throw error;
    disconnectedSince.set(lastResponse);
    otherCluster.set(foreign);
    throw new CallError(foreign || 'The member does not respond.', 0);
  }
}

/** @param {string} text */
function errorOf(text) {
  try {
    const { message, code } = JSON.parse(text);
    return new CallError(message, code);
  } catch {
    return new CallError(text.trim().slice(0, 300), 2);
  }
}

/** @param {string} path below `/v3/` @param {object} request @param {AbortSignal} [signal] @returns {Promise<any>} */
export async function call(path, request, signal) {
  const token = sessionStorage.getItem('token');
  let { ok, text } = await post(path, request, token, signal);
  // A change of any user or role fails the calls in progress. Only a second failure means that the token is too old.
  if (!ok && OLD_AUTH_REVISION.test(text)) ({ ok, text } = await post(path, request, token, signal));
  if (ok) return JSON.parse(text);
  const error = errorOf(text);
  const refused = error.code === UNAUTHENTICATED || error.message === 'user name is empty' || OLD_AUTH_REVISION.test(text);
  if (refused && token === sessionStorage.getItem('token')) {
    sessionStorage.removeItem('token');
    signInNeeded.set(true);
  }
  throw error;
}

/** @param {string} name @param {string} password */
export async function signIn(name, password) {
  const { ok, text } = await post('auth/authenticate', { name, password }, null);
  if (!ok) throw errorOf(text);
  sessionStorage.setItem('token', JSON.parse(text).token);
  signInNeeded.set(false);
}

export const hasToken = () => sessionStorage.getItem('token') !== null;

export function signOut() {
  sessionStorage.removeItem('token');
  location.reload();
}
