// Hooks that load data and run changes.
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { disconnectedSince, signInNeeded } from './gateway.js';
import { createStore } from './store.js';

export const POLL_MILLIS = 2000;

/** Counts the changes made from this tab, after which everything on the page is loaded again. */
const changesMade = createStore(0);

/** @template T @typedef {{data?: T, error?: Error, reload: () => void}} Loaded */

/** @param {unknown} thrown */
export const asError = (thrown) => (thrown instanceof Error ? thrown : new Error(String(thrown)));

/**
 * Loads data, and again after each interval while the tab is visible. A refresh keeps the previous
 * data, even if it fails. A change of `inputs` discards it.
 * @template T
 * @param {(signal: AbortSignal, previous: T | undefined) => Promise<T>} load
 * @param {unknown[]} inputs
 * @param {number} [interval] in milliseconds, or 0 to load once
 * @returns {Loaded<T>}
 */
export function useLoad(load, inputs, interval = POLL_MILLIS) {
  /** @type {Loaded<T>} */
  const state = useMemo(() => ({ reload() {} }), inputs);
  const [, render] = useState({});
  const latest = useRef(load);
  latest.current = load;

  useEffect(() => {
    let abort = new AbortController();
    let timer = 0;
    let retried = false;
    const stop = () => {
      abort.abort();
      clearTimeout(timer);
    };
    const run = async () => {
      stop();
      if (signInNeeded.get()) return;
      abort = new AbortController();
      const { signal } = abort;
      const started = performance.now();
      const outcome = await latest.current(signal, state.data).then(
        (data) => ({ data, error: undefined }),
        (thrown) => ({ error: asError(thrown) }),
      );
      if (signal.aborted || signInNeeded.get()) return;
      Object.assign(state, outcome);
      if (!outcome.error) retried = false;
      render({});
      // A slow load, such as the count of a large prefix, must not keep the member busy.
      const rest = outcome.error ? 0 : 2 * (performance.now() - started);
      if (interval) timer = setTimeout(poll, Math.max(interval, rest));
    };
    const poll = () => interval && !document.hidden && run();
    const refresh = () => (interval || state.data === undefined) && run();
    // An error from an outage is outdated when the member is back. Retry only once, so that a call that always times out shows its error.
    const reconnect = () => {
      if (disconnectedSince.get() || !state.error || retried) return;
      retried = true;
      state.error = undefined;
      render({});
      run();
    };
    state.reload = run;
    refresh();
    document.addEventListener('visibilitychange', poll);
    const subscriptions = [signInNeeded.subscribe(refresh), changesMade.subscribe(refresh), disconnectedSince.subscribe(reconnect)];
    return () => {
      stop();
      document.removeEventListener('visibilitychange', poll);
      for (const unsubscribe of subscriptions) unsubscribe();
    };
  }, [state, interval]);

  return { ...state, reload: () => state.reload() };
}

/** Keeps the last data while the data for new inputs loads. @template T @param {Loaded<T>} loaded @returns {Loaded<T>} */
export function useKept(loaded) {
  const last = useRef(loaded.data);
  last.current = loaded.data ?? last.current;
  return { ...loaded, data: last.current };
}

/** Runs one change at a time, and keeps its error for display. */
export function useAction() {
  const [state, setState] = useState(/** @type {{busy: boolean, error?: Error}} */ ({ busy: false }));
  /** @param {() => Promise<unknown>} action */
  async function run(action) {
    if (state.busy) return;
    setState({ busy: true });
    try {
      await action();
      setState({ busy: false });
    } catch (thrown) {
      setState({ busy: false, error: asError(thrown) });
    }
    changesMade.set(changesMade.get() + 1);
  }
  return { ...state, run };
}
