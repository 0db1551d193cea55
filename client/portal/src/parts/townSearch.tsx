// SPDX-License-Identifier: Apache-2.0
/** The search for a territory in a large installation. The results are ordinary buttons, which every keyboard and screen
 * reader can use. */
import type { VNode } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { button } from "words";
import { closure, town_search as words, town_type as types } from "words/families";

import type { Town } from "../data/answers";
import { areaOf, fullName, type Towns, useTerritory } from "../data/territories";
import { useTownSearch } from "../data/townSearch";
import { useTyped } from "../data/typed";
import { withNumber } from "../words/names";
import { t } from "../words/say";
import { Button } from "./button";
import { Field } from "./field";

/** The gateway takes 255 bytes, and a character has up to three. */
const LETTERS_MAX = 80;

export interface TownSearchProps {
  towns: Towns;
  id: string;
  label: string;
  value: number | undefined;
  onChange: (territory: number, town: Town) => void;
  error?: string;
  /** A territory that is not offered. */
  except?: number;
}

/** Returns the name of TOWN, with its number if it is ambiguous. The gateway lists kindergartens only for such a town. */
export const nameOf = ({ name, territory, kindergartens }: Town): string => (kindergartens ? withNumber(name, territory) : name);

/** Returns the lines that tell TOWN from others of the same name. */
export function marksOf(town: Town): string[] {
  const { type, former_name: name, kindergartens } = town;
  const gardens = kindergartens?.length ? t(words.kindergartens, { names: kindergartens.join(", ") }) : "";
  // A large city is its own district or region, whose name says that it is a city.
  const kind = type && !(type === "city" && areaOf(town).includes(types.city.toLowerCase())) ? types[type] : "";
  return [fullName(kind, town), name ? t(words.former, { name }) : "", gardens].filter(Boolean);
}

/** Shows the chosen town, or the search for one. The focus moves only after the person has acted. */
export function TownSearch(props: TownSearchProps): VNode {
  const { id, label, value, error } = props;
  const [mode, setMode] = useState<"changing" | "chosen">();
  const [picked, setPicked] = useState<Town>();
  const isPicked = picked !== undefined && picked.territory === value;
  const known = useTerritory(isPicked ? undefined : value).value;
  useLayoutEffect(() => {
    if (mode) document.getElementById(id)?.focus();
  }, [mode]);

  if (!value || mode === "changing") {
    const pick = (territory: number, town: Town) => {
      setPicked(town);
      setMode("chosen");
      props.onChange(territory, town);
    };
    return <Search {...props} onChange={pick} onKeep={value ? () => setMode("chosen") : undefined} />;
  }
  const town = isPicked ? picked : { territory: value, name: known?.name ?? "…", ...known?.contacts, closed: false };
  return (
    <div class="field chosen">
      <span class="quiet">{label}</span>
      {error && <span class="error">{error}</span>}
      <p id={`${id}-name`}>
        <Name town={town} />
      </p>
      <button type="button" class="plain" id={id} aria-describedby={`${id}-name`} onClick={() => setMode("changing")}>
        {words.change}
      </button>
    </div>
  );
}

function Name({ town }: { town: Town }): VNode {
  return (
    <>
      <b>{nameOf(town)}</b>
      {marksOf(town).map((line) => (
        <small key={line}> {line}</small>
      ))}
    </>
  );
}

/** ON_KEEP returns to the town that was chosen before. */
function Search({ towns, id, label, error, except, onChange, onKeep }: TownSearchProps & { onKeep?: () => void }): VNode {
  const [text, setText] = useTyped(`${id}-search`, "");
  const { found, isSearching, problem, again, more } = useTownSearch(towns.search, text.replace(/[\s\p{Cc}\p{Cs}]+/gu, " ").trim());
  const shown = found?.territories.filter(({ territory }) => territory !== except) ?? [];
  const count = found ? found.count - (found.territories.length - shown.length) : 0;

  // After "Show more", the focus moves to the first new result.
  const list = useRef<HTMLUListElement>(null);
  const firstNew = useRef(0);
  useLayoutEffect(() => {
    if (firstNew.current) list.current?.children[firstNew.current]?.querySelector("button")?.focus();
    firstNew.current = 0;
  }, [found]);
  const showMore = () => {
    firstNew.current = shown.length;
    more();
  };
  const type = (typed: string) => {
    firstNew.current = 0;
    setText(typed);
  };
  /** Enter searches at once, and does not send a surrounding form. */
  const searchByEnter = (event: KeyboardEvent) => {
    if (event.key !== "Enter") return;
    event.preventDefault();
    again();
  };
  const outcome = found && (count === 0 ? words.none : t(found.approximate ? words.approximate : found.next ? words.many : words.found, { n: count }));
  return (
    <div class="town-search">
      <div onKeyDown={searchByEnter}>
        <Field id={id} label={label} hint={words.hint} error={error} value={text} onInput={type} maxLength={LETTERS_MAX} />
      </div>
      <p role="status" class={problem ? "bold" : "quiet"}>
        {isSearching ? words.searching : (problem?.title ?? outcome)}
      </p>
      <ul class="rows matches" ref={list} aria-busy={isSearching}>
        {shown.map((town) => (
          <li key={town.territory}>
            <Result town={town} isOffered={towns.offers(town)} except={except} onChange={onChange} />
          </li>
        ))}
      </ul>
      {problem ? <Button onClick={again}>{button.again}</Button> : found?.next && <Button onClick={showMore}>{button.more}</Button>}
      {onKeep && (
        <button type="button" class="plain" onClick={onKeep}>
          {words.keep}
        </button>
      )}
    </div>
  );
}

/** A merged village leads to the town that takes its applications. */
function Result({ town, isOffered, except, onChange }: Pick<TownSearchProps, "except" | "onChange"> & { town: Town; isOffered?: boolean }): VNode {
  const { successor } = town;
  const target = isOffered ? town : successor && successor.territory !== except && { ...successor, closed: false };
  const content = (
    <span>
      <Name town={town} />
      {town.closed && <small class="bold"> {successor ? t(words.merged, { town: fullName(successor.name, successor) }) : town.unopened ? closure.unopened : closure.closed}</small>}
    </span>
  );
  if (!target) return <p>{content}</p>;
  return (
    <button type="button" class="way" onClick={() => onChange(target.territory, target)}>
      {content}
    </button>
  );
}
