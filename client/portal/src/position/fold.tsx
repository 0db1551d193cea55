// SPDX-License-Identifier: Apache-2.0
/** Keeps the overview within two screens while the cards of requests are above it. It then shows only the first card
 * and the state of the application, and one button shows the rest. number.css lists what is folded away. */
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { pending } from "words/sending";

import { notices } from "../data/notices";
import { pendingChanges, useNews } from "../data/sending";
import { Button } from "../parts/button";

/** Returns the button that unfolds the overview, or undefined if the overview is shown in full. */
export function useUnfoldButton(): VNode | undefined {
  const [, draw] = useState({});
  useNews(() => draw({}));
  const [unfoldedFor, setUnfoldedFor] = useState<string[]>([]);
  const names = [...pendingChanges(), ...notices()].map(({ name }) => name);
  if (names.every((name) => unfoldedFor.includes(name))) return undefined;
  const unfold = (): void => {
    setUnfoldedFor(names);
    document.querySelector<HTMLElement>(names.length > 1 ? ".refusal .button" : ".overview")!.focus();
  };
  return <Button onClick={unfold}>{names.length > 1 ? pending.show_others : pending.show_all}</Button>;
}
