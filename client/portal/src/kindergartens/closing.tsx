// SPDX-License-Identifier: Apache-2.0
/** Closes a kindergarten or one of its sections after showing whom that affects, or reopens it. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { button, table } from "words";
import { closing as words } from "words/kindergartens";

import { ask, useAsk } from "../data/ask";
import { save } from "../data/files";
import type { Schemas } from "../data/schemas";
import { useWrite } from "../data/write";
import { Button, Way } from "../parts/button";
import { Pending } from "../parts/failed";
import { sheetOf } from "../register/sheet";
import { Refused } from "../staff/refused";
import { count, t } from "../words/say";
import { isSame, languageName } from "./content";
import { type Author, readWhole } from "./create";
import { Heading } from "./heading";
import { recordClosure } from "./interruptions";
import { saveKindergarten } from "./saving";
import type { StoredKindergarten } from "./stored";
import { partsOf, sectionTitle, type Whole } from "./whole";

const GROUPS = ["called", "referred", "attending", "arriving", "wishing", "stranded", "movers"] as const;
type Closure = Schemas["Closure"];
const NAMED_MAX = 10;

/** Returns the effects that reopening would not undo. */
const lossesOf = ({ free_places, called, arriving }: Closure): unknown => [free_places, called, arriving];

const firstOf = (numbers: number[]): string =>
  numbers.slice(0, NAMED_MAX).join(", ") + (numbers.length > NAMED_MAX ? ", …" : "");

interface ClosingProps {
  author: Author;
  whole: Whole;
  /** The number of the only section to close or reopen. */
  section?: number;
  onDone: (said?: string) => void;
}

export function Closing({ author, whole: first, section, onDone }: ClosingProps): JSX.Element {
  const [whole] = useState(first);
  const { parent, sections } = whole;
  const kindergarten = section ?? parent.kindergarten;
  const concernedOf = (one: Whole): StoredKindergarten[] => partsOf(one).filter((part) => section === undefined || part.kindergarten === section);
  const open = concernedOf(whole).some((part) => part.open);
  const name = section ? sectionTitle(whole, section) : parent.name;
  const path = `kindergartens/${kindergarten}/closure${section ? "" : "?scope=whole"}`;
  const asked = useAsk<Closure>(open ? path : null, { authorize: author.session.authorize });
  const [hasChanged, setChanged] = useState(false);
  const saving = useWrite();

  async function toggle(): Promise<void> {
    const left = concernedOf(await readWhole(author.session, parent)).filter((part) => part.open === open);
    if (left.length > 0 && asked.value) {
      const closure = await ask<Closure>(path, { authorize: author.session.authorize });
      asked.take(closure);
      if (!isSame(lossesOf(closure), lossesOf(asked.value))) return setChanged(true);
    }
    recordClosure(whole, section === undefined);
    for (const part of left) await saveKindergarten(author, part, { open: !open });
    recordClosure(whole, false);
    onDone(t(open ? words.closed : words.reopened, { name }));
  }
  return (
    <section>
      <Heading title={t(open ? words.close : words.reopen, { name })} onBack={onDone} />
      <p>{words[`${open ? "intro" : "reopen_intro"}${section ? "_section" : ""}`]}</p>
      {!section && sections.length > 0 && <p class="note">{t(words.all_sections, { languages: sections.map(({ language }) => languageName(language, parent.content)).join(", ") })}</p>}
      {open && section === parent.kindergarten && <p class="notice note">{words.special_too}</p>}
      {open && !asked.value && <Pending {...asked} />}
      {asked.value && <Effects closure={asked.value} kindergarten={kindergarten} />}
      {hasChanged && (
        <p class="notice note" role="alert">
          {words.changed}
        </p>
      )}
      <Refused problem={saving.problem} />
      <Button filled disabled={saving.isBusy || (open && !asked.value)} onClick={() => saving.run(toggle)}>
        {open ? words.do_close : words.do_reopen}
      </Button>
      <Button onClick={() => onDone()}>{button.cancel}</Button>
    </section>
  );
}

function Effects({ closure, kindergarten }: { closure: Closure; kindergarten: number }): JSX.Element {
  const groups = GROUPS.map((group) => ({ group, numbers: closure[group] }));
  const rows = groups.flatMap(({ group, numbers }) => numbers.map((application) => [application, words[group]]));
  const download = (): void => save(new Blob([sheetOf([[table.application, words.how], ...rows])], { type: "text/csv" }), `kezek-closure-${kindergarten}.csv`);
  return (
    <>
      <ul class="rows note" id="effects">
        <li class="entry">
          <div>{words.free_places}</div>
          <b>{count(closure.free_places)}</b>
        </li>
        {groups.map(({ group, numbers }) => (
          <li class="entry" key={group}>
            <div>
              {words[group]}
              {numbers.length > 0 && (
                <p class="quiet">
                  {words[`${group}_next`]} {t(words.applications, { numbers: firstOf(numbers) })}
                </p>
              )}
            </div>
            <b>{count(numbers.length)}</b>
          </li>
        ))}
      </ul>
      <p class="note">{words.notifies}</p>
      {rows.length > 0 && (
        <Way icon="save" onClick={download}>
          {words.download}
        </Way>
      )}
    </>
  );
}
