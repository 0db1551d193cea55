// SPDX-License-Identifier: Apache-2.0
/** The head's search among the children of all sections of one kindergarten. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { button } from "words";
import { kindergarten } from "words/staff";

import { ask, type Problem } from "../data/ask";
import { readIin } from "../data/iin";
import type { ResponseOf } from "../data/schemas";
import { Button } from "../parts/button";
import { Field } from "../parts/field";
import { refusalOf } from "./refused";
import type { Session } from "./session";

export interface Matches extends ResponseOf<"searchKindergarten"> {
  /** The identity number that was searched for. It is absent after a search by application number. */
  iin?: string;
}

interface SearchProps {
  id: string;
  /** Names the list that is searched, because a page has more than one search. */
  name: string;
  session: Session;
  number: number;
  /** The rows of the list. They may be old, so a child that is not among them is reported only after `reload`. */
  listed: { application: number }[];
  reload: () => Promise<unknown>;
  /** Gets undefined when the earlier result no longer belongs to what is typed. */
  onResult: (matches?: Matches) => void;
  /** It also cancels a search that is under way. */
  isLocked?: boolean;
}

const APPLICATION = /^\d{1,10}$/;

export function Search({ id, name, session: { authorize }, number, listed, reload, onResult, isLocked }: SearchProps) {
  const [typed, setTyped] = useState("");
  const [error, setError] = useState<string>();
  /** Counts the edits and the searches, so that a late answer is not taken for that of another child. */
  const version = useRef(0);
  useLayoutEffect(() => () => void version.current++, [isLocked]);

  function change(text: string) {
    version.current++;
    setTyped(text);
    setError(undefined);
    onResult(undefined);
  }
  async function submit(event: Event) {
    event.preventDefault();
    change(typed);
    const asked = version.current;
    const digits = typed.replace(/\s/g, "");
    const iin = readIin(typed);
    if (digits === "") return;
    if (!iin && !APPLICATION.test(digits)) return setError(kindergarten.wrong_iin);
    try {
      const matches: Matches = iin
        ? { ...(await ask<Matches>(`kindergartens/${number}/search`, { authorize, body: { iin, other_sections: true } })), iin }
        : { applications: [Number(digits)] };
      if (!listed.some(({ application }) => matches.applications.includes(application))) await reload();
      if (asked === version.current) onResult(matches);
    } catch (problem) {
      if (asked === version.current) setError(refusalOf(problem as Problem));
    }
  }
  return (
    <form class="asking" role="search" aria-label={name} onSubmit={submit}>
      <Field id={id} label={kindergarten.find} value={typed} onInput={change} error={error} readOnly={isLocked} digits />
      <Button disabled={isLocked}>{button.find}</Button>
    </form>
  );
}
