// SPDX-License-Identifier: Apache-2.0
/** Loads the notifications section of a family's page, but only when the page needs it. */
import { useState } from "preact/hooks";

import { useFragment } from "../data/fragment";
import type { SectionProps } from "../notifications/section";
import { NotLoaded } from "../parts/failed";
import { useForms } from "./loader";

/** Where the family is notified, and how staff can call it. */
export function Telling(props: SectionProps) {
  const parts = useForms(true);
  return parts ? <parts.Section {...props} /> : parts === null ? <NotLoaded /> : null;
}

/** Handles the links `#confirm=` and `#stop=` of a message. ON_DONE gets a new value after each change. */
export function Confirmed({ number, onDone }: { number: number; onDone: (fragment: string) => void }) {
  const [link, setLink] = useState({ fragment: "", count: 0 });
  useFragment(() => {
    const fragment = location.hash;
    if (/^#(confirm|stop)=/.test(fragment)) setLink(({ count }) => ({ fragment, count: count + 1 }));
  });
  const parts = useForms(link.count > 0);
  if (!parts) return parts === null ? <NotLoaded /> : null;
  return <parts.Link key={link.count} number={number} fragment={link.fragment} onDone={onDone} />;
}
