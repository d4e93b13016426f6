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
  if (opensTab && event.target instanceof Element && event.target.closest('a[href^="#"]')) offeredUntil = Date.now() + OFFER_MILLIS;
}

const hasCredentials = () => NAMES.some((name) => sessionStorage.getItem(name));

/** Asks for credentials, and stores them unless the user has signed in since. @returns {Promise<boolean>} whether any were stored */
async function receive() {
  const openedAt = Date.now() - performance.now();
  /** @type {(string | null)[]} */
  const values = await new Promise((resolve) => {
    channel.addEventListener('message', ({ data }) => data.openedAt === openedAt && data.values && resolve(data.values));
    channel.postMessage({ openedAt });
  });
  if (hasCredentials()) return false;
  for (const [index, name] of NAMES.entries()) if (values[index]) sessionStorage.setItem(name, values[index]);
  return hasCredentials();
}

/** Call this before the first request. */
export async function shareCredentials() {
  for (const type of /** @type {const} */ (['click', 'auxclick', 'contextmenu'])) addEventListener(type, offer, true);
  const isNew = !sessionStorage.getItem('opened') && location.hash !== '';
  sessionStorage.setItem('opened', 'true');
  channel.addEventListener('message', ({ data }) => {
    // By the time at which the tab was opened, because it can take long to load.
    if (!data.values && data.openedAt < offeredUntil) {
      channel.postMessage({ ...data, values: NAMES.map((name) => sessionStorage.getItem(name)) });
    }
  });
  if (!isNew || hasCredentials()) return;
  const received = receive();
  const isLate = await Promise.race([received.then(() => false), new Promise((resolve) => setTimeout(resolve, WAIT_MILLIS, true))]);
  // There may be no offer, so the page does not wait any longer.
  if (isLate) received.then((isStored) => isStored && location.reload());
}
