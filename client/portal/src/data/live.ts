// SPDX-License-Identifier: Apache-2.0
import { useEffect, useRef } from "preact/hooks";

/** The gateway says something every 15 seconds. After so long without a word the connection is dead, as after a laptop's
 * sleep, and the browser may never tell. */
const SILENT_MS = 30_000;

/** Calls back with what the gateway tells by itself: `position` of an application, `list` of a territory. `poll` is called
 * when something may have been missed, and every 10 to 20 seconds where nothing is told: too many listen, or the browser can
 * not. A page that nobody sees holds no connection, of which a browser has six. */
export function useLive<T>(query: string | null, event: "position" | "list", onTold: (value: T) => void, poll: () => void) {
  const told = useRef(onTold);
  const ask = useRef(poll);
  told.current = onTold;
  ask.current = poll;

  useEffect(() => {
    if (query === null) return;
    let source: EventSource | undefined;
    let timer = 0;
    const after = (ms: number, act: () => void) => {
      clearTimeout(timer);
      timer = window.setTimeout(act, ms);
    };
    const close = () => {
      source?.close();
      source = undefined;
      clearTimeout(timer);
    };
    const pollLater = () =>
      after(10_000 + 10_000 * Math.random(), () => {
        ask.current();
        pollLater();
      });
    const open = () => {
      close();
      if (document.hidden) return;
      if (typeof EventSource === "undefined") return pollLater();
      const opened = new EventSource(`/api/v1/events?${query}&ids=timed`);
      source = opened;
      const hear = () => after(SILENT_MS, again);
      hear();
      let isLost = false;
      opened.addEventListener("alive", hear);
      opened.addEventListener("again", () => ask.current());
      opened.addEventListener(event, ({ data }) => {
        hear();
        told.current(JSON.parse(data));
      });
      opened.onopen = () => {
        hear();
        if (isLost) ask.current();
        isLost = false;
      };
      opened.onerror = () => {
        if (!isLost) ask.current(); // The page says that there is no connection.
        isLost = true;
        if (opened.readyState === EventSource.CLOSED) pollLater();
      };
    };
    const again = () => {
      ask.current();
      open();
    };
    open();
    document.addEventListener("visibilitychange", open);
    return () => {
      document.removeEventListener("visibilitychange", open);
      close();
    };
  }, [query, event]);
}
