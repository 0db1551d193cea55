// SPDX-License-Identifier: Apache-2.0
/** Warns before the user leaves what exists only on the page, such as an unprinted code or an unanswered write. */
import { useLayoutEffect, useState } from "preact/hooks";

let warnings = 0;
const listeners = new Set<(isAtRisk: boolean) => void>();

export const isAtRisk = (): boolean => warnings > 0;

function warn(event: BeforeUnloadEvent): void {
  event.preventDefault();
  event.returnValue = true; // Chromium before version 119 needs this.
}

function count(change: number): void {
  warnings += change;
  onbeforeunload = isAtRisk() ? warn : null;
  listeners.forEach((listener) => listener(isAtRisk()));
}

/** Makes the browser ask before it leaves the page, while IS_NEEDED. */
export function useLeaveWarning(isNeeded: boolean): void {
  useLayoutEffect(() => {
    if (!isNeeded) return;
    count(1);
    return () => count(-1);
  }, [isNeeded]);
}

/** Returns whether any part of the page needs the warning. */
export function useIsAtRisk(): boolean {
  const [value, setValue] = useState(false);
  useLayoutEffect(() => {
    listeners.add(setValue);
    return () => void listeners.delete(setValue);
  }, []);
  return value;
}
