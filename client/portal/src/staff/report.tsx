// SPDX-License-Identifier: Apache-2.0
import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { position } from "words";
import { kindergarten } from "words/staff";

import type { Kind } from "../data/answers";
import { whenOf } from "../data/schedule";
import { useOutcome } from "../data/write";
import { birthYears } from "../data/years";
import { roomFor } from "../kindergartens/room";
import { Button } from "../parts/button";
import { Choice } from "../parts/choice";
import { Confirm } from "../parts/confirm";
import { Field } from "../parts/field";
import { NextHour } from "../parts/frame";
import { nearTime } from "../words/dates";
import { t } from "../words/say";
import type { OwnKindergarten } from "./answers";
import { Refused } from "./refused";
import { hasSameLanguage, type Part, partForPlace, type Whole } from "./whole";
import type { Writing } from "./writing";

const MANY = 5;
/** A group has 25 children or so: more free places may be a slip of the finger. */
const USUAL_MAX = 30;
const PLACES_MAX = 1000;

/** A section's language does not apply to special groups. */
export function queueName({ birth_year, kind, part }: { birth_year: number; kind: Kind; part: Part }) {
  const name = t(kindergarten.queue, { year: String(birth_year), kind: kindergarten[kind].toLowerCase() });
  return part.language && kind === "ordinary" ? `${name} · ${part.language}` : name;
}

interface ReportProps {
  own: Whole;
  town?: string;
  writing: Writing;
  onChange: (own: OwnKindergarten) => void;
  /** Reads the kindergarten again, and shows it. Throws a Problem. */
  reload: () => Promise<Whole>;
}

/** Reports free places in four taps: year, group, how many, and the button. A kindergarten with sections adds the language. */
export function Report({ own, town, writing, onChange, reload }: ReportProps) {
  const [year, setYear] = useState<number>();
  const [chosenKind, setKind] = useState<Kind>("ordinary");
  const [section, setSection] = useState<number>();
  const [count, setCount] = useState<number>();
  const [exactly, setExactly] = useState(String(MANY));
  const [isTried, setTried] = useState(false);
  /** The answers that the head is asked to confirm. The question disappears when one of them changes. */
  const [doubted, setDoubted] = useState("");
  const [done, setDone] = useOutcome();
  const places = count === MANY ? Number(exactly) : count;
  const isNumber = places !== undefined && Number.isInteger(places) && places >= 1 && places <= PLACES_MAX;
  const countError = count === MANY ? t(kindergarten.wrong_count, { n: PLACES_MAX }) : kindergarten.choose_count;
  const kinds: Kind[] = partForPlace(own, "correctional") ? ["ordinary", "correctional"] : ["ordinary"];
  const kind = kinds.includes(chosenKind) ? chosenKind : "ordinary";
  const part = partForPlace(own, kind, own.hasSections ? section : own.parent?.own.kindergarten);
  const room = (year && part && roomFor(year, kind, part.own.groups ?? [], part.own)) ?? Infinity;
  const answers = [year, kind, part?.own.kindergarten, places].join();

  const evening = whenOf(own, "evening");

  useEffect(() => setDone(), [own.next_evening]); // What was reported is in a list by now.
  useLayoutEffect(writing.forget, [answers]);

  function submit(event: Event) {
    event.preventDefault();
    if (done && year === undefined && count === undefined) return; // Errors would invite a second report.
    setTried(true);
    setDone();
    if (isNumber && places > Math.min(room, USUAL_MAX) && year !== undefined && part) setDoubted(answers);
    else void writing.run(report);
  }
  async function report() {
    if (year === undefined || !part || !isNumber) return;
    if (kind === "ordinary" && !hasSameLanguage(await reload(), part)) {
      setSection(undefined); // The form now asks for the language.
      return;
    }
    const queue = { kindergarten: part.own.kindergarten, birth_year: year, kind };
    const changed = await writing.sendAs<OwnKindergarten>(part.actor, "vacancies", { type: "vacancy", ...queue, places });
    onChange(changed);
    setDone(t(kindergarten.reported, { queue: queueName({ ...queue, part }), n: places }));
    setYear(undefined);
    setSection(undefined);
    setCount(undefined);
    setExactly(String(MANY));
    setTried(false);
    setDoubted("");
  }

  return (
    <form class="card report screen" onSubmit={submit}>
      <h2>{kindergarten.report}</h2>
      <Choice
        id="year"
        label={kindergarten.year}
        value={year}
        options={birthYears(own.now).map((value) => ({ value, label: value }))}
        onChange={setYear}
        error={isTried && year === undefined ? kindergarten.choose_year : undefined}
      />
      <Choice
        id="kind"
        label={kindergarten.group}
        value={kind}
        options={kinds.map((value) => ({ value, label: kindergarten[value] }))}
        onChange={(value) => {
          setKind(value);
          setSection(undefined);
        }}
        wide
      />
      {kind === "ordinary" && own.hasSections && (
        <Choice
          id="section"
          label={kindergarten.language}
          value={section}
          options={own.parts.filter((one) => one.own.open).map((one) => ({ value: one.own.kindergarten, label: one.language }))}
          onChange={setSection}
          error={isTried && !part ? kindergarten.choose_language : undefined}
          wide
        />
      )}
      {kind === "ordinary" && !own.hasSections && own.languages.length > 1 && <p class="quiet note">{kindergarten.no_sections}</p>}
      <Choice
        id="count"
        label={kindergarten.count}
        value={count}
        options={Array.from({ length: MANY }, (_, i) => ({ value: i + 1, label: i + 1 < MANY ? i + 1 : `${MANY}+` }))}
        onChange={setCount}
        error={isTried && !isNumber ? countError : undefined}
      />
      {count === MANY && <Field id="exactly" label={kindergarten.exactly} value={exactly} onInput={setExactly} maxLength={4} digits />}
      {doubted === answers && isNumber ? (
        <Confirm
          question={t(kindergarten.sure, { n: places })}
          act={t(kindergarten.report_count, { n: places })}
          onYes={() => writing.run(report)}
          onNo={() => setDoubted("")}
        >
          {places > room ? `${t(room > 0 ? kindergarten.room_left : kindergarten.room_none, { n: room })} ${kindergarten.room_how}` : kindergarten.sure_how}
        </Confirm>
      ) : (
        <Button filled disabled={writing.isBusy}>
          {isNumber ? t(kindergarten.report_count, { n: places }) : kindergarten.report}
        </Button>
      )}
      <Refused problem={writing.problem} town={town} />
      <p class="forward" role="status">
        {year === undefined && count === undefined && done}
      </p>
      <NextHour>{own.halted ? kindergarten.halted : evening === "late" ? position.late_evening : t(kindergarten.list_at, { time: nearTime(evening, own.now) })}</NextHour>
    </form>
  );
}
