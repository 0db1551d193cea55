// SPDX-License-Identifier: Apache-2.0
/** The children who attend a kindergarten, those who are to go by a transfer, and the number who wish to come. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { button } from "words";
import { attendance as words, kindergarten } from "words/staff";

import { useOutcome } from "../data/write";
import { Button } from "../parts/button";
import { Choice } from "../parts/choice";
import { Facts } from "../parts/facts";
import { dayWeekday } from "../words/dates";
import { count, t } from "../words/say";
import type { Attending } from "./answers";
import type { SectionProps } from "./coming";
import { Departure, type Departed } from "./departure";
import { queueName } from "./report";
import { type Matches, Search } from "./search";
import { type InPart, languageIn, type Whole } from "./whole";

const FIRST_ROWS = 10;
const MORE_ROWS = 50;
const ALL_YEARS = 0;

export function Wishing({ own: { wishing, hasSections } }: { own: Whole }) {
  if (wishing.length === 0) return null;
  return (
    <section class="screen" id="wishing">
      <h2>{t(hasSections ? words.wishing_sections : words.wishing, { n: wishing.reduce((sum, queue) => sum + queue.count, 0) })}</h2>
      <Facts facts={wishing.map((queue) => [queueName(queue), count(queue.count)])} />
      <p class="quiet">{hasSections ? words.wishing_sections_how : words.wishing_how}</p>
    </section>
  );
}

export function Attendance({ session, own, town, writing, onChange, reload }: SectionProps) {
  /** The form keeps its child, because the list loses it as soon as the first of two entries is written. */
  const [chosen, choose] = useState<InPart<Attending>>();
  const [departed, setDeparted] = useOutcome<Departed>();
  const heading = useRef<HTMLHeadingElement>(null);

  useLayoutEffect(() => departed && heading.current?.focus(), [departed]);

  const title = t(words.attending, { n: own.attending.length });
  function open(child: InPart<Attending>): void {
    writing.forget();
    setDeparted(undefined);
    choose(child);
  }
  function close(outcome: Departed): void {
    choose(undefined);
    setDeparted(outcome);
    onChange();
  }
  return (
    <section class="roll screen" id="attending">
      <h2 tabIndex={-1} ref={heading}>
        {title}
      </h2>
      <p class={departed?.isRefused ? "error" : "forward"} role="status">
        {departed?.text}
      </p>
      {chosen && <Departure child={chosen} own={own} town={town} writing={writing} onClose={close} />}
      {!chosen && own.attending.length > 0 && <List session={session} own={own} attending={own.attending} title={title} reload={reload} onChoose={open} />}
      {!chosen && <p class="quiet note">{words.missing}</p>}
    </section>
  );
}

interface ListProps extends Pick<SectionProps, "session" | "own" | "reload"> {
  attending: InPart<Attending>[];
  title: string;
  onChoose: (child: InPart<Attending>) => void;
}

function List({ session, own, attending, title, reload, onChoose }: ListProps) {
  const [matches, setMatches] = useState<Matches>();
  const [chosenYear, setYear] = useState(ALL_YEARS);
  const [most, setMost] = useState(FIRST_ROWS);
  const years = [...new Set(attending.map(({ birth_year }) => birth_year))].sort();
  const year = years.includes(chosenYear) ? chosenYear : ALL_YEARS;
  const fitting = attending.filter((child) => (matches ? matches.applications.includes(child.application) : [ALL_YEARS, child.birth_year].includes(year)));
  const leaving = fitting.filter((child) => child.leaving);
  const staying = fitting.filter((child) => !child.leaving);
  const notFound = own.withheld.length > 0 ? kindergarten.none_visible : words.not_found;

  function leaves(application: number, lastDay: string): string {
    const language = languageIn(own.arriving, application);
    return t(language ? words.leaves_internal : words.leaves, { language: language ?? "", date: dayWeekday(lastDay, own.now) });
  }
  const row = (child: InPart<Attending>) => (
    <li key={child.application}>
      <div class="entry">
        <div>
          <b>{child.application}</b> <span class="quiet whole">{queueName(child)}</span>
        </div>
        {!child.leaving && <Button onClick={() => onChoose(child)}>{words.left}</Button>}
      </div>
      {child.leaving && <p class="quiet remark">{leaves(child.application, child.leaving.last_day)}</p>}
    </li>
  );
  return (
    <>
      <Search id="find-attending" name={title} session={session} number={own.parts[0].own.kindergarten} listed={attending} reload={reload} onResult={setMatches} />
      <p role="status">{matches && (fitting.length > 0 ? words.found : notFound)}</p>
      {!matches && attending.length > FIRST_ROWS && years.length > 1 && (
        <Choice
          id="attending-year"
          label={kindergarten.year}
          value={year}
          options={[{ value: ALL_YEARS, label: words.all_years }, ...years.map((value) => ({ value, label: String(value) }))]}
          onChange={setYear}
        />
      )}
      {leaving.length > 0 && (
        <div id="leaving">
          <h3>{t(words.leaving, { n: leaving.length })}</h3>
          <ul class="rows">{leaving.map(row)}</ul>
          <p class="quiet">{words.leaving_how}</p>
        </div>
      )}
      {leaving.length > 0 && staying.length > 0 && <h3>{t(words.staying, { n: staying.length })}</h3>}
      <ul class="rows note" id="staying">
        {staying.slice(0, most).map(row)}
      </ul>
      {staying.length > most && <Button onClick={() => setMost(most + MORE_ROWS)}>{button.more}</Button>}
    </>
  );
}
