// SPDX-License-Identifier: Apache-2.0
/** The choice among the children of one section: by birth year, or singly by application or identity number. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { reassigning as words } from "words/kindergartens";

import { Some } from "../kindergartens/some";
import { Checkbox } from "../parts/checkbox";
import { type Matches, Search } from "../staff/search";
import type { Session } from "../staff/session";
import { t } from "../words/say";
import { type Child, isMover, obstacleOf } from "./plan";

const FIRST_COUNT = 20;

interface ChoosingProps {
  session: Session;
  section: number;
  /** The children who attend SECTION. */
  all: Child[];
  reload: () => Promise<void>;
  chosen: Set<number>;
  onChange: (chosen: Set<number>) => void;
}

/** A mover would lose its turn, so a birth year does not include it, and it must be chosen singly. */
const goesWithYear = (child: Child): boolean => !obstacleOf(child) && !isMover(child);

export function Choosing({ session, section, all, reload, chosen, onChange }: ChoosingProps): JSX.Element {
  const [matches, setMatches] = useState<Matches>();
  const years = [...new Set(all.filter(goesWithYear).map(({ birth_year }) => birth_year))].sort();
  const exceptionsFirst = [...all.filter((child) => !goesWithYear(child)), ...all.filter(goesWithYear)];
  const listed = exceptionsFirst.filter(({ application }) => matches?.applications.includes(application) ?? true);

  function change(children: Child[], isChosen: boolean): void {
    const next = new Set(chosen);
    for (const { application } of children) next[isChosen ? "add" : "delete"](application);
    onChange(next);
  }
  function yearBox(year: number): JSX.Element {
    const born = all.filter((child) => goesWithYear(child) && child.birth_year === year);
    const isChecked = born.every(({ application }) => chosen.has(application));
    return <Checkbox key={year} id={`year-${year}`} label={t(words.year, { year: String(year), n: born.length })} isChecked={isChecked} onChange={(isChosen) => change(born, isChosen)} />;
  }
  function row(child: Child): JSX.Element {
    const { application, birth_year } = child;
    const obstacle = obstacleOf(child);
    const remark = obstacle ? words[obstacle] : isMover(child) && words.mover;
    const label = (
      <>
        {t(words.child, { number: String(application), year: String(birth_year) })}
        {remark && <span class="quiet"> · {remark}</span>}
      </>
    );
    return (
      <li key={application}>
        <Checkbox id={`child-${application}`} label={label} disabled={!!obstacle} isChecked={!obstacle && chosen.has(application)} onChange={(isChosen) => change([child], isChosen)} />
      </li>
    );
  }
  return (
    <section id="children" tabIndex={-1}>
      {years.length > 0 && <h2>{words.by_year}</h2>}
      {years.map(yearBox)}
      <h2 class="note">{words.singly}</h2>
      <Search id="find" name={words.singly} session={session} number={section} listed={all} reload={reload} onResult={setMatches} />
      <p role="status">{matches && listed.length === 0 && words.not_found}</p>
      <Some items={listed} first={FIRST_COUNT}>
        {row}
      </Some>
    </section>
  );
}
