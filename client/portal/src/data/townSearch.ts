// SPDX-License-Identifier: Apache-2.0
/** Searches for territories while a person types. Only the response to the latest request is used. */
import { useEffect, useState } from "preact/hooks";
import { network } from "words";

import type { TownPage } from "./answers";
import { ask, Problem } from "./ask";

/** A pause in typing of this length starts a search. */
const PAUSE_MS = 300;
/** After this time without a response, the person can try again. A later response is still used. */
const PATIENCE_MS = 15_000;

export interface TownMatches {
  /** All pages so far. While a search is under way, they are those of the previous one. */
  found?: TownPage;
  isSearching: boolean;
  problem?: Problem;
  /** Repeats the last request at once. */
  again: () => void;
  /** Appends the next page. */
  more: () => void;
}

/** Appends PAGE to EARLIER. A territory that was added meanwhile can shift another one onto both pages. */
function append(earlier: TownPage | undefined, page: TownPage): TownPage {
  const known = earlier?.territories ?? [];
  const added = page.territories.filter(({ territory }) => !known.some((town) => town.territory === territory));
  return { ...page, territories: [...known, ...added] };
}

/** Searches for TEXT, which is appended to PATH. An empty text requests nothing. */
export function useTownSearch(path: string, text: string): TownMatches {
  const [asked, setAsked] = useState({ text: "", first: 1 });
  const [result, setResult] = useState<{ asked?: typeof asked; found?: TownPage; problem?: Problem }>({});
  const isTyping = asked.text !== text;
  const again = () => setAsked({ text, first: isTyping ? 1 : asked.first });

  useEffect(() => {
    if (!isTyping) return undefined;
    const timer = setTimeout(again, text ? PAUSE_MS : 0);
    return () => clearTimeout(timer);
  }, [text, isTyping]);

  useEffect(() => {
    if (!asked.text) return setResult({});
    let isLatest = true;
    const earlier = asked.first > 1 ? result.found : undefined;
    const end = (outcome: typeof result) => {
      clearTimeout(timer);
      if (isLatest) setResult({ asked, found: earlier, ...outcome });
    };
    const timer = setTimeout(() => end({ problem: new Problem("busy", network.busy) }), PATIENCE_MS);
    ask<TownPage>(`${path}${encodeURIComponent(asked.text)}&first=${asked.first}`, { isAgain: !!result.problem }).then(
      (page) => end({ found: append(earlier, page) }),
      (problem: Problem) => end({ problem }),
    );
    return () => {
      isLatest = false;
    };
  }, [asked]);

  const isSearching = text !== "" && (isTyping || result.asked !== asked);
  const problem = isSearching || !text ? undefined : result.problem;
  useEffect(() => {
    if (!problem) return undefined;
    addEventListener("online", again);
    return () => removeEventListener("online", again);
  }, [problem]);

  const more = () => {
    if (!isSearching && result.found?.next) setAsked({ text, first: result.found.next });
  };
  return { found: text ? result.found : undefined, isSearching, problem, again, more };
}
