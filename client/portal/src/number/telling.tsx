// SPDX-License-Identifier: Apache-2.0
/** Loads the notifications section of a family's page, but only when the page needs it. */
import { useEffect, useState } from "preact/hooks";
import { button, network } from "words";

import type { Application } from "../data/answers";
import type { Child } from "../data/children";
import { useNotifications } from "../data/config";
import { useFragment } from "../data/fragment";
import { Button } from "../parts/button";

type Parts = typeof import("../notifications/section");

/** Returns the parts once they are loaded, or null if that failed. */
function useParts(isNeeded: boolean): Parts | null | undefined {
  const [parts, setParts] = useState<Parts | null>();
  useEffect(() => {
    if (isNeeded) import("../notifications/section").then(setParts, () => setParts(null));
  }, [isNeeded]);
  return isNeeded ? parts : undefined;
}

/** Chromium never repeats a failed import(), so trying again needs a reload. */
const NotLoaded = () => (
  <section class="screen">
    <p>{network.offline}</p>
    <Button onClick={() => location.reload()}>{button.again}</Button>
  </section>
);

/** Where the family is notified, and how staff can call it. A town without notifications shows nothing. */
export function Telling(props: { application: Application; child: Child }) {
  const parts = useParts(useNotifications());
  return parts ? <parts.Section {...props} /> : parts === null ? <NotLoaded /> : null;
}

/** Handles the links `#confirm=` and `#stop=` of a message. ON_DONE gets a new value after each change. */
export function Confirmed({ number, onDone }: { number: number; onDone: (fragment: string) => void }) {
  const [link, setLink] = useState({ fragment: "", count: 0 });
  useFragment(() => {
    const fragment = location.hash;
    if (/^#(confirm|stop)=/.test(fragment)) setLink(({ count }) => ({ fragment, count: count + 1 }));
  });
  const parts = useParts(link.count > 0);
  if (!parts) return parts === null ? <NotLoaded /> : null;
  return <parts.Link key={link.count} number={number} fragment={link.fragment} onDone={onDone} />;
}
