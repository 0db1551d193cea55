// SPDX-License-Identifier: Apache-2.0
/** The choice of the birth years to close and of the children that stay, with the effect of that choice. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { kind as kinds, listed } from "words";
import { reorganising, years as words } from "words/reorganising";

import type { State, Territory } from "../data/answers";
import { lastSchoolYear, NO_LAST_YEAR } from "../data/years";
import { Button } from "../parts/button";
import { Checkbox } from "../parts/checkbox";
import { Choice } from "../parts/choice";
import { Confirm } from "../parts/confirm";
import { Field } from "../parts/field";
import { Table } from "../staff/table";
import { begin, t } from "../words/say";
import { type Choices, type Closing, isClosed, keepChoices, readKept, recallChoices, yearsAfter } from "./closing";
import { groupBy, type Listed, queueKey } from "./listing";
import { Points, queueName, saveSheet } from "./parts";

const STATES: State[] = ["waiting", "resting", "paused", "called", "referred", "enrolled"];
const stateName = (state: State): string => (state === "enrolled" ? words.attending : begin(listed[state]));

function useChoices(town: Territory): [Choices, (change: Partial<Choices>) => void] {
  const [typed, setTyped] = useState(() => recallChoices(town));
  return [
    typed,
    (change) => {
      keepChoices(town, { ...typed, ...change });
      setTyped({ ...typed, ...change });
    },
  ];
}

interface FormProps {
  town: Territory;
  /** The live and the attending applications of all children of school age. */
  all: Listed[];
  onClose: (closing: Closing) => void;
}

export function ClosingForm({ town, all, onClose }: FormProps): JSX.Element {
  const [typed, change] = useChoices(town);
  const [isAsking, setAsking] = useState(false);
  const year = String(typed.year);
  const years = [...new Set([...all.map(({ birth_year }) => birth_year), typed.year, lastSchoolYear(town.now)])].sort((a, b) => a - b);
  const chosen = all.filter(({ birth_year }) => birth_year <= typed.year);
  const { kept, wrong } = readKept(typed.numbers, all);
  const closing = { ...typed, kept };
  const ending = chosen.filter((one) => isClosed(one, closing));
  const isShut = (town.contacts.birth_years?.from ?? 0) > typed.year;
  const isDone = ending.length === 0 && isShut;

  return (
    <>
      <section>
        <Choice id="year" label={words.year} value={typed.year} options={years.map((value) => ({ value, label: String(value) }))} onChange={(value) => change({ year: value })} />
        <p class="quiet">{words.year_how}</p>
      </section>
      {chosen.length > 0 && (
        <section>
          <h2>{words.who_stays}</h2>
          <Checkbox id="special" label={words.keep_special} isChecked={typed.keepsSpecial} onChange={(keepsSpecial) => change({ keepsSpecial })} />
          {chosen.some(({ attends }) => attends) && <Checkbox id="attending" label={words.keep_attending} isChecked={!typed.includesAttending} onChange={(keeps) => change({ includesAttending: !keeps })} />}
          <Field
            id="kept"
            label={words.kept}
            hint={words.kept_how}
            value={typed.numbers}
            onInput={(numbers) => change({ numbers })}
            error={wrong.length > 0 ? t(words.kept_wrong, { numbers: wrong.slice(0, 5).join(", ") }) : undefined}
          />
        </section>
      )}
      <section>
        <h2>{isDone ? t(words.nothing, { year }) : reorganising.effect}</h2>
        {!isDone && <Effect {...{ town, chosen, ending, closing }} />}
        {chosen.length > 0 && <Counts chosen={chosen} closing={closing} />}
      </section>
      <section>
        {isShut && ending.length > 0 && <p class="notice">{words.resumed}</p>}
        {isAsking && !isDone && wrong.length === 0 ? (
          <Confirm question={t(words.sure, { town: town.name, year })} act={words.yes} onYes={() => onClose(closing)} onNo={() => setAsking(false)}>
            {t(words.sure_how, { n: ending.length, kept: chosen.length - ending.length })}
          </Confirm>
        ) : (
          !isDone && (
            <Button filled onClick={() => (wrong.length > 0 ? document.getElementById("kept")?.focus() : setAsking(true))}>
              {t(words.close, { year })}
            </Button>
          )
        )}
      </section>
    </>
  );
}

function Counts({ chosen, closing }: { chosen: Listed[]; closing: Closing }): JSX.Element {
  const split = (some: Listed[]): number[] => [true, false].map((closes) => some.filter((one) => isClosed(one, closing) === closes).length);
  const queues = [...groupBy(chosen, queueKey)].sort(([a], [b]) => a.localeCompare(b)).map(([, some]) => [queueName(some[0]), ...split(some)]);
  const byState = groupBy(chosen, ({ state }) => state);
  const states = STATES.filter((state) => byState.has(state)).map((state) => [stateName(state), ...split(byState.get(state)!)]);
  const saveList = (): void =>
    saveSheet(`kezek-${closing.year}.csv`, [
      [reorganising.number, reorganising.birth_year, reorganising.kind, words.state, words.outcome],
      ...chosen.map((one) => [one.application, one.birth_year, kinds[one.kind], stateName(one.state), isClosed(one, closing) ? words.closes : words.stays]),
    ]);
  return (
    <>
      <Table head={[reorganising.queue, words.closes, words.stays]} rows={queues} />
      <Table head={[words.state, words.closes, words.stays]} rows={states} />
      <Button onClick={saveList}>{words.save}</Button>
    </>
  );
}

/** Returns the sentences that state the range of birth years which closing YEAR writes. */
function describeYears(town: Territory, year: number): string[] {
  const { from, to } = yearsAfter(town, year);
  const { to: before = to } = town.contacts.birth_years ?? {};
  if (to !== NO_LAST_YEAR) return [t(words.refuses_both, { from: String(from), to: String(to) })];
  const refuses = t(words.refuses, { year: String(from) });
  return before === to ? [refuses] : [refuses, t(words.end_removed, { year: String(before) })];
}

interface EffectProps extends Pick<FormProps, "town"> {
  chosen: Listed[];
  ending: Listed[];
  closing: Closing;
}

function Effect({ town, chosen, ending, closing }: EffectProps): JSX.Element {
  const counted = (sentence: string, some: Listed[]): string | false => some.length > 0 && t(sentence, { n: some.length });
  const withdrawn = ending.filter(({ attends }) => !attends);
  return (
    <Points
      sentences={[
        ...describeYears(town, closing.year),
        counted(words.withdraws, withdrawn),
        counted(words.calls, ending.filter(({ state }) => state === "called")),
        counted(words.returns, ending.filter(({ state }) => state === "referred")),
        counted(words.leaves, ending.filter(({ attends }) => attends)),
        closing.includesAttending && counted(words.in_transfer, chosen.filter(({ in_transfer }) => in_transfer)),
        withdrawn.length > 0 && words.notifies,
        ending.length > withdrawn.length && words.attending_told,
        ending.length > 0 && words.erases,
        withdrawn.length > 0 && words.undo,
      ]}
    />
  );
}
