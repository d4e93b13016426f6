// Puts the frame around the view that the address names.

import { useEffect, useErrorBoundary } from 'preact/hooks';
import { address } from '../core/address.js';
import { clock, hexId } from '../core/format.js';
import { disconnectedSince, otherCluster, readOnly, signInNeeded } from '../core/gateway.js';
import { rights } from '../core/inspect.js';
import { asError, useLoad } from '../core/loading.js';
import { Session, useSession } from '../core/session.js';
import { useStore } from '../core/store.js';
import { classes, html } from '../parts/html.js';
import { Brand } from '../parts/icon.js';
import { clusterName } from '../parts/names.js';
import { Empty, Failed, Notice } from '../parts/states.js';
import { safe } from '../parts/text.js';
import { Toast } from '../parts/toast.js';
import { Sidebar } from './sidebar.js';
import { SignInDialog, SignInPage } from './sign-in.js';
import { TopBar } from './top-bar.js';
import { VIEWS } from './views.js';

/** @param {AbortSignal} signal */
async function loadSession(signal) {
  const session = await rights({}, signal);
  if (session.auth_enabled && !session.user) signInNeeded.set(true);
  return { ...session, read_only: readOnly.get() };
}

export function App() {
  const { data: session, error, reload } = useLoad(loadSession, []);
  const expired = useStore(signInNeeded);
  const since = useStore(disconnectedSince);
  const { view } = useStore(address);
  if (!session) {
    if (expired) return html`<${SignInPage} />`;
    return error && html`<main class="entrance"><${Brand} /><${Failed} error=${error} retry=${reload} /></main>`;
  }
  // The key discards what the previous user has loaded.
  return html`
    <${Session.Provider} value=${session}>
      <div class="app" key=${session.user}>
        <button type="button" class="skip" onClick=${() => document.querySelector('main')?.focus()}>Skip to content</button>
        <${Sidebar} current=${view} />
        <${TopBar} disconnected=${since > 0} />
        <div class="banner" role="status"><${Banner} since=${since} /></div>
        <main tabindex="-1" class=${classes(since && 'stale')}><${View} key=${view} /></main>
      </div>
      ${expired && html`<${SignInDialog} />`}
      <${Toast} />
    <//>`;
}

function View() {
  const session = useSession();
  const { view: name, params } = useStore(address);
  const [crash, retry] = useErrorBoundary(reportError);
  const view = VIEWS.find((each) => each.name === name);
  useEffect(() => {
    document.title = `${view?.title ?? 'Not found'} · ${clusterName(session)} · Keelson`;
  }, [view, clusterName(session)]);
  if (crash) return html`<${Failed} error=${asError(crash)} retry=${retry} />`;
  if (view && (session.root || !view.rootOnly)) return html`<${view.component} params=${params} />`;
  const [title, text] = view
    ? ['Permission denied', 'This view requires the root role.']
    : ['Page not found', 'The console has no view with this address.'];
  return html`<${Empty} name=${view ? 'lock' : 'search'} title=${title} text=${text}><a class="button" href="#overview">Go to Overview</a><//>`;
}

/** @param {{since: number}} props */
function Banner({ since }) {
  const session = useSession();
  const member = safe(session.member_name);
  const problem = useStore(otherCluster) || html`${member} does not respond.`;
  if (since) {
    const others = (session.members ?? []).flatMap(({ name, clientURLs }) => {
      const url = clientURLs?.find((each) => /^https?:\/\//.test(each));
      if (!url || name === session.member_name) return [];
      return [
        html`<a class="button compact" href="${url}/ui/?cluster=${hexId(session.header.cluster_id)}${location.hash}">Open on ${safe(name)}</a>`,
      ];
    });
    return html`<${Notice} tone="bad" actions=${others}><b>${problem}</b> You are seeing data from ${clock(since)}. Retrying automatically.<//>`;
  }
  return (
    session.no_leader &&
    html`
    <${Notice} tone="warn"><b>${member} has no leader.</b> You are seeing its own data, which may be out of date. Changes require a majority.<//>`
  );
}
