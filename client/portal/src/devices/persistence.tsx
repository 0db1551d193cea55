// SPDX-License-Identifier: Apache-2.0
/** Warns that the browser may delete this device's key, and says how to prevent that.
 *
 * Safari deletes the storage of a site that was not visited for a week, unless it is a Home Screen app. Such an app has
 * its own storage and no address bar, and links open in Safari, so a link must be pasted into it. Chromium grants
 * persistence to a bookmarked or installed site, and Firefox asks its user. */
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { persistence as words } from "words/staff";

import { Button } from "../parts/button";

export const isHomeScreenApp = (): boolean => "standalone" in navigator && navigator.standalone === true;

/** Every browser on an iPhone has Safari's rules. */
const isSafari = (): boolean => "standalone" in navigator || /iPhone|iPad/.test(navigator.userAgent);

/** Requests persistent storage. Returns false until the browser has refused, because Firefox may never answer. */
function useIsEvictable(): boolean {
  const [isEvictable, setEvictable] = useState(false);
  useEffect(() => {
    const request = navigator.storage?.persist?.() ?? Promise.resolve(false);
    void request.catch(() => false).then((isPersistent) => setEvictable(!isPersistent && !isHomeScreenApp()));
  }, []);
  return isEvictable;
}

/** The advice before the invitation in FRAGMENT is used up. */
export function BeforeInvitation({ fragment }: { fragment: string }): JSX.Element | null {
  const [isCopied, setCopied] = useState<boolean>();
  if (!useIsEvictable()) return null;
  if (!isSafari()) return <p class="notice note">{words.bookmark}</p>;

  const link = location.origin + location.pathname + fragment;
  const copy = async (): Promise<void> => navigator.clipboard.writeText(link);
  return (
    <div class="notice note">
      <p class="bold">{words.safari_first}</p>
      <ol class="numbered note">
        <li>
          <p>{words.copy_step}</p>
          <Button icon={isCopied ? "check" : "copy"} onClick={() => void copy().then(() => setCopied(true), () => setCopied(false))}>
            {words.copy}
          </Button>
          <p role="status">
            {isCopied && words.copied}
            {isCopied === false && <code class="hex">{link}</code>}
          </p>
        </li>
        <li>
          <p>{words.add_step}</p>
        </li>
        <li>
          <p>{words.paste_step}</p>
        </li>
      </ol>
      <p>{words.continue_here}</p>
    </div>
  );
}

/** The note for a device that already has access. */
export function KeyAtRisk(): JSX.Element | null {
  if (!useIsEvictable()) return null;
  return <p class="quiet screen">{`${isSafari() ? words.safari_weekly : words.bookmark} ${words.if_lost}`}</p>;
}
