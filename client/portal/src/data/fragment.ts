// SPDX-License-Identifier: Apache-2.0
import { useEffect } from "preact/hooks";

/** Calls READ when the page is shown, and when a link that differs only behind its # is opened over it: the browser loads
 * nothing then. */
export function useFragment(read: () => void) {
  useEffect(() => {
    read();
    addEventListener("hashchange", read);
    return () => removeEventListener("hashchange", read);
  }, []);
}
