// SPDX-License-Identifier: Apache-2.0
/** The form that adds or changes a kindergarten. Its name and its details are separate entries, and only changed ones are
 * written. The details of a kindergarten with sections are those of the parent. */
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { dividing, fact, fault, kindergartens as words, reassigning } from "words/kindergartens";

import { Problem } from "../data/ask";
import { Way } from "../parts/button";
import { useErrors } from "../parts/errors";
import { Field } from "../parts/field";
import { staffPage } from "../staff/territoryGate";
import { oneLine } from "../words/line";
import { t } from "../words/say";
import { Conflict } from "./changes";
import { isSame, KINDERGARTEN_TEXTS, kindergartenFaults, languageName, phoneFaults, rebase, tidy, versionsOf } from "./content";
import { type Author, kindergartenCreator, readWhole } from "./create";
import { DetailsForm, errorsOf, TextFields } from "./fields";
import { sectionFaults } from "./groups";
import { Heading } from "./heading";
import { excessOf, keyOf } from "./names";
import { renameWhole, saveDetails } from "./saving";
import type { Content, StoredKindergarten, StoredKindergartens } from "./stored";
import { GroupFields, LanguageFields } from "./teaching";
import { languagesWithoutSection, type Whole } from "./whole";

interface EditorProps {
  author: Author;
  list: StoredKindergartens;
  /** Undefined for a new kindergarten. */
  whole?: Whole;
  /** Returns to the list, with a sentence about what was done. */
  onDone: (said?: string) => void;
  /** Leads to closing or reopening the kindergarten, or only the one SECTION. */
  onToggle: (section?: number) => void;
  /** Leads to adding sections. */
  onDivide: () => void;
}

function nameError(name: string, base: StoredKindergarten, list: StoredKindergartens): string | undefined {
  if (!name) return fault.name_empty;
  if (excessOf(name) > 0) return t(fault.name_long, { n: excessOf(name) });
  const isTaken = keyOf(name) !== keyOf(base.name) && list.kindergartens.some((other) => keyOf(other.name) === keyOf(name));
  return isTaken ? fault.name_taken : undefined;
}

const factsOf = ({ name, content }: StoredKindergarten): Content => ({ ...content, name });
const sectionLanguagesOf = (whole?: Whole): string[] => whole?.sections.map(({ language }) => language) ?? [];

/** The sections are read again, because a failed attempt may have renamed some. Throws: a Problem. */
async function rename(author: Author, seen: StoredKindergarten, name: string): Promise<void> {
  const current = await readWhole(author.session, seen);
  if (current.parent.name !== seen.name) throw new Problem("changed", words.conflict, 412);
  await renameWhole(author, current, name);
}

export function Editor({ author, list, whole, onDone, ...ways }: EditorProps): JSX.Element {
  const { territory } = list;
  /** What the ledger has, as far as this form knows. */
  const [base, setBase] = useState<StoredKindergarten>(whole?.parent ?? { territory, kindergarten: 0, name: "", open: true, source: "none", entry: 0, content: {}, problem: null });
  const [sections, setSections] = useState(sectionLanguagesOf(whole));
  const [typedName, setName] = useState(base.name);
  const [draft, setDraft] = useState(base.content);
  const [outdated, setOutdated] = useState<{ before: Content; after: Content }>();
  const create = useMemo(() => kindergartenCreator(author, list), []);

  const name = typedName === base.name ? base.name : oneLine(typedName);
  const content = tidy(draft, KINDERGARTEN_TEXTS);
  const hasNewDetails = !isSame(content, tidy(base.content, KINDERGARTEN_TEXTS));
  const wrongName = nameError(name, base, list);
  const faults = hasNewDetails ? [...phoneFaults(content, base.content), ...kindergartenFaults(content), ...sectionFaults(content, sections)] : [];
  const { errorOf, ...checked } = useErrors([...(wrongName ? [{ id: "name", text: wrongName }] : []), ...errorsOf(faults)]);
  const fields = { content: draft, errorOf, onChange: (part: Content) => setDraft({ ...draft, ...part }) };
  const districts = [...new Set(list.kindergartens.flatMap((one) => versionsOf(one.content.district)))];

  async function save(): Promise<void> {
    let saved = base;
    try {
      if (saved.kindergarten === 0) saved = { ...saved, kindergarten: await create(name), name };
      if (saved.name !== name) await rename(author, saved, name);
      saved = { ...saved, name };
      setBase(saved);
      if (hasNewDetails) await saveDetails(author, saved, content);
    } catch (problem) {
      if (!(problem instanceof Problem) || problem.type !== "changed") throw problem;
      const now = await readWhole(author.session, saved);
      const current = now.parent;
      setSections(sectionLanguagesOf(now));
      setBase(current);
      setDraft(rebase(saved.content, draft, current.content));
      if (name === saved.name) setName(current.name);
      // After a lost response, the other change is this form's own.
      if (current.name !== name || !isSame(current.content, content)) return setOutdated({ before: factsOf(saved), after: factsOf(current) });
    }
    onDone(t(whole ? words.saved : words.added, { name }));
  }
  return (
    <section>
      <Heading title={whole ? base.name : words.new} onBack={onDone} />
      {whole?.open === false && <p class="bold">{words.is_closed}</p>}
      {outdated && <Conflict {...outdated} />}
      <DetailsForm {...checked} onSave={save}>
        <Field id="name" label={fact.name} hint={words.name_hint} error={errorOf("name")} value={typedName} onInput={setName} />
        <TextFields keys={KINDERGARTEN_TEXTS} hints={districts.length > 0 ? { district: t(words.districts, { districts: districts.slice(0, 12).join(", ") }) } : {}} {...fields} />
        <LanguageFields sections={sections} {...fields} />
        <GroupFields {...fields} />
      </DetailsForm>
      {whole && <Ways whole={whole} {...ways} />}
    </section>
  );
}

/** The other things that can be done to a kindergarten. */
function Ways({ whole, onToggle, onDivide }: Pick<EditorProps, "onToggle" | "onDivide"> & { whole: Whole }): JSX.Element {
  const { parent, open, sections, unfinished } = whole;
  return (
    <div class="note">
      {unfinished.length + languagesWithoutSection(whole).length > 0 && (
        <Way icon="plus" onClick={onDivide}>
          {unfinished.length > 0 ? dividing.finish : dividing.add}
        </Way>
      )}
      {sections.length > 1 && (
        <Way icon="forward" href={`${staffPage("reassign", parent.territory)}#${parent.kindergarten}`}>
          {reassigning.title}
        </Way>
      )}
      {sections.length > 1 &&
        sections.map(({ language, stored }) => (
          <Way key={language} icon={stored.open ? "cross" : "undo"} onClick={() => onToggle(stored.kindergarten)}>
            {t(stored.open ? words.close_section : words.reopen_section, { language: languageName(language, parent.content) })}
          </Way>
        ))}
      <Way icon={open ? "cross" : "undo"} onClick={() => onToggle()}>
        {open ? words.close : words.reopen}
      </Way>
    </div>
  );
}
