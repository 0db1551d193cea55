// SPDX-License-Identifier: Apache-2.0
/** Shows how the facts of a kindergarten or a department differ between two versions. */
import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { category as categories } from "words";
import { kindergartens as words } from "words/kindergartens";

import { BUILT_IN_GROUNDS } from "../data/grounds";
import { differingKeys, formerNamesOf, objectionsOf, PRIVILEGES, storedGroundsOf, versionsOf } from "./content";
import { labelOf } from "./fields";
import { factText } from "./groups";
import type { Content } from "./stored";

interface Versions {
  before: Content;
  after: Content;
}

const joined = (...texts: unknown[]): string => texts.flatMap(versionsOf).join(" / ");

function groundText({ id, name, document, category }: Content): string {
  const privilege = PRIVILEGES.find((one) => one === category);
  return joined(name ?? BUILT_IN_GROUNDS.find((one) => one.id === id)?.name ?? id, document, privilege && categories[privilege]);
}

function textOf(content: Content, key: string): string {
  if (key === "grounds") return storedGroundsOf(content).map(groundText).join("; ");
  if (key === "former_names") return formerNamesOf(content).join(", ");
  return key === "objections" ? joined(objectionsOf(content).where, objectionsOf(content).days) : factText(content, key);
}

export const Changes = ({ before, after }: Versions): JSX.Element => (
  <>
    {differingKeys(before, after).map((key) => key === "closed" ? (
      <p key={key} class="small">{after.closed ? words.now_not_open : words.now_open}</p>
    ) : key === "claims_confirmed" ? (
      <p key={key} class="small">{words.way_answered}</p>
    ) : (
      <p key={key} class="small">
        <span class="quiet">{labelOf(key)}: </span>
        {textOf(before, key) || words.empty} → <b>{textOf(after, key) || words.empty}</b>
      </p>
    ))}
  </>
);

/** Says that nothing was saved, because somebody else was quicker. */
export function Conflict(versions: Versions): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => box.current?.focus(), [versions.after]);
  return (
    <div class="notice note" role="alert" tabIndex={-1} ref={box}>
      <p class="bold">{words.conflict}</p>
      <Changes {...versions} />
      <p class="note">{words.conflict_next}</p>
    </div>
  );
}
