// A tab that is opened from a link starts without credentials. For a moment after such a click,
// this tab passes its own to a new tab of the same origin.

const NAMES = ['token', 'proxy-token'];
const OFFER_MILLIS = 10_000;
const WAIT_MILLIS = 300;

const channel = new BroadcastChannel('keelson-credentials');
let offeredUntil = 0;

/** @param {MouseEvent} event */
function offer(event) {
  const opensTab = event.type !== 'click' || event.ctrlKey || event.metaKey || event.shiftKey;
  if (opensTab && event.target instanceof Element && event.target.closest('a[href^="#"]')) offeredUntil = performance.now() + OFFER_MILLIS;
}

/** Call this before the first request. */
export async function shareCredentials() {
  for (const type of /** @type {const} */ (['click', 'auxclick', 'contextmenu'])) addEventListener(type, offer, true);
  const isNew = !sessionStorage.getItem('opened') && location.hash !== '';
  sessionStorage.setItem('opened', 'true');
  channel.addEventListener('message', ({ data }) => {
    if (data === 'ask' && performance.now() < offeredUntil) channel.postMessage(NAMES.map((name) => sessionStorage.getItem(name)));
  });
  if (!isNew || NAMES.some((name) => sessionStorage.getItem(name))) return;
  /** @type {(string | null)[]} */
  const values = await new Promise((resolve) => {
    channel.addEventListener('message', ({ data }) => Array.isArray(data) && resolve(data));
    channel.postMessage('ask');
    setTimeout(resolve, WAIT_MILLIS, []);
  });
  for (const [index, name] of NAMES.entries()) if (values[index]) sessionStorage.setItem(name, values[index]);
}
