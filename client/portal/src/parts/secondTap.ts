// SPDX-License-Identifier: Apache-2.0
/** Ignores the second half of a double tap or a double click. It would otherwise act on whatever the first half has put
 * under the finger: the next question, a confirmation's button, or another page. */

interface Tap {
  time: number;
  x: number;
  y: number;
}

const INTERVAL_MS = 500;
/** This is less than the distance between the centres of two controls. */
const DISTANCE_PX = 32;
const STORED = "kezek.tap";

/** The last tap is kept for the tab, because it may have opened this page. A browser can forbid that. */
function readLastTap(): Tap | undefined {
  try {
    return JSON.parse(sessionStorage.getItem(STORED) ?? "null") ?? undefined;
  } catch {
    return undefined;
  }
}

function storeLastTap(tap: Tap): void {
  try {
    sessionStorage.setItem(STORED, JSON.stringify(tap));
  } catch {
    // This page is still protected.
  }
}

/** An event has the time of the touch itself, however long a slow phone takes to deliver it. */
const tapOf = ({ timeStamp, clientX, clientY }: MouseEvent): Tap => ({
  time: Date.now() - (performance.now() - timeStamp),
  x: clientX,
  y: clientY,
});

const repeats = (tap: Tap, last: Tap): boolean =>
  Math.abs(tap.time - last.time) < INTERVAL_MS && Math.hypot(tap.x - last.x, tap.y - last.y) < DISTANCE_PX;

export function ignoreSecondTaps(): void {
  let last = readLastTap();
  let isTouch = false;
  let isSecond = false;

  // A tap on a label causes two clicks, so the decision is made once, when the finger comes down.
  function decide(event: PointerEvent): void {
    isTouch = event.pointerType !== "mouse";
    isSecond = last !== undefined && repeats(tapOf(event), last);
  }
  function filter(event: MouseEvent): void {
    if (event.detail === 0) return; // It comes from the keyboard or from a script.
    if (isTouch) storeLastTap((last = tapOf(event)));
    if (isTouch ? !isSecond : event.detail === 1) return;
    isSecond = false;
    event.preventDefault();
    event.stopImmediatePropagation();
  }
  addEventListener("pointerdown", decide, true);
  addEventListener("click", filter, true);
}
