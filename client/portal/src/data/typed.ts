// SPDX-License-Identifier: Apache-2.0
import { useState } from "preact/hooks";

/** How long an answer that nobody goes on with is kept: the computer may be a library's. */
export const KEPT_MS = 10 * 60_000;

const now: Record<string, unknown> = {};
const before = takeTyped();

/** Each page has its own, whatever its language. */
function nameOf(): string {
  return `kezek.typed${location.pathname.replace(/^\/\w+/, "")}`;
}

/** Reads and forgets what was typed before the page was shown again. */
function takeTyped(): Record<string, unknown> {
  try {
    const { typed, at } = JSON.parse(sessionStorage.getItem(nameOf()) ?? "{}");
    sessionStorage.removeItem(nameOf());
    return Date.now() - at < KEPT_MS ? typed : {};
  } catch {
    return {};
  }
}

let isOver = false;

/** Keeps what was typed until the page is shown again, maybe in another language. After the LAST time, nothing that this
 * page still does changes it. */
export function keepTyped(last?: "last") {
  if (isOver) return;
  isOver = last === "last";
  try {
    sessionStorage.setItem(nameOf(), JSON.stringify({ typed: now, at: Date.now() }));
  } catch {
    // Then it is typed again.
  }
}

/** Removes what was typed into any page of this tab. */
export function forgetTyped(): void {
  isOver = true;
  try {
    for (const name of Object.keys(sessionStorage)) if (name.startsWith("kezek.typed")) sessionStorage.removeItem(name);
  } catch {
    // Nothing could be kept either.
  }
}

/** Opens PATH in the place of this page, and of what the page added to the browser's history: so the back button leads to
 * where the family came from. */
export function leaveFor(path: string) {
  const open = () => location.replace(path);
  const depth = history.state?.depth ?? 0;
  if (!depth) return open();
  addEventListener("popstate", open);
  history.go(-depth);
}

/** A state that a change of language keeps. Names are those of one page. */
export function useTyped<T>(name: string, first: T): [T, (value: T) => void] {
  const [value, set] = useState<T>(name in before ? (before[name] as T) : first);
  now[name] = value;
  return [value, set];
}
