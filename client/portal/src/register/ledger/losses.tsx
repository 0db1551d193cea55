// SPDX-License-Identifier: Apache-2.0
/** The part of a preview that says who is notified and what is erased. */
import type { JSX } from "preact";
import { losses as words } from "words/importing";

import { t } from "../../words/say";
import type { Known } from "./known";

interface LossesProps {
  /** The applications that are changed in any way. */
  changed: Known[];
  /** Those of them that stop waiting or lose their place. */
  ended?: Known[];
  /** Those of them whose printed code can no longer be used to get a place. */
  voided?: Known[];
  isNotifierDown?: boolean;
}

export function Losses({ changed, ended = [], voided = [], isNotifierDown }: LossesProps): JSX.Element {
  const countOf = (some: Known[], has: (known: Known) => unknown): number => new Set(some.filter(has)).size;
  const notified = countOf(changed, ({ stored }) => stored?.reachable);
  const told = notified > 0 ? t(words.notified, { n: notified }) : words.nobody;
  const erased: [string, number][] = [
    [words.addresses, countOf(ended, ({ stored }) => stored?.reachable)],
    [words.contacts, countOf(ended, ({ stored }) => stored?.has_contact)],
    [words.lists, countOf(ended, ({ wishes }) => wishes?.length)],
    [words.letters, voided.length],
  ];
  return (
    <>
      <p class="bold">{isNotifierDown ? words.maybe_notified : told}</p>
      {erased.map(([sentence, n]) => n > 0 && <p key={sentence} class="note">{t(sentence, { n })}</p>)}
    </>
  );
}
