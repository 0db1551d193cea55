// SPDX-License-Identifier: Apache-2.0
/** Takes a one-time invitation out of the address.
 *
 * Invariant: the fragment holds a private key, so it is kept only in memory. The history entry records only that there
 * was one, so that a reloaded page can ask for the link again. */
import { useState } from "preact/hooks";

import { useFragment } from "../data/fragment";

interface Link {
  fragment: string;
  /** How many links this page has been given. Each starts anew, also if it repeats the previous one. */
  count: number;
}

export function useInvitationLink(): { link?: Link; wasReloaded: boolean } {
  const [link, setLink] = useState<Link>();
  const [wasInvited, setInvited] = useState(false);

  useFragment(() => {
    const fragment = location.hash;
    if (!fragment.startsWith("#invit")) return setInvited(Boolean(history.state?.wasInvited));
    history.replaceState({ wasInvited: true }, "", location.pathname + location.search);
    setLink((last) => ({ fragment, count: (last?.count ?? 0) + 1 }));
  });
  return { link, wasReloaded: wasInvited && !link };
}

/** Loads the page again with the invitation. */
export function reloadWith(fragment: string) {
  history.replaceState(null, "", fragment);
  location.reload();
}
