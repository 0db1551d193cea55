// SPDX-License-Identifier: Apache-2.0
/** The form that adds or changes a kindergarten. Its name and its details are separate entries, and only changed ones are written. */
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { fact, fault, kindergartens as words } from "words/kindergartens";

import { Problem } from "../data/ask";
import { Way } from "../parts/button";
import { useErrors } from "../parts/errors";
import { Field } from "../parts/field";
import { t } from "../words/say";
import { Conflict } from "./changes";
import { isSame, KINDERGARTEN_TEXTS, kindergartenFaults, oneLine, phoneFaults, rebase, tidy, versionsOf } from "./content";
import { type Author, kindergartenCreator, readKindergartens } from "./create";
import { DetailsForm, errorsOf, GroupFields, LanguageFields, TextFields } from "./fields";
import { Heading } from "./heading";
import { excessOf, keyOf } from "./names";
import { saveDetails, saveKindergarten } from "./saving";
import type { Content, StoredKindergarten, StoredKindergartens } from "./stored";

interface EditorProps {
  author: Author;
  list: StoredKindergartens;
  /** Undefined for a new kindergarten. */
  stored?: StoredKindergarten;
  /** Returns to the list, with a sentence about what was done. */
  onDone: (said?: string) => void;
  /** Leads to closing or reopening. */
  onToggle: () => void;
}

function nameError(name: string, base: StoredKindergarten, list: StoredKindergartens): string | undefined {
  if (!name) return fault.name_empty;
  if (excessOf(name) > 0) return t(fault.name_long, { n: excessOf(name) });
  const isTaken = keyOf(name) !== keyOf(base.name) && list.kindergartens.some((other) => keyOf(other.name) === keyOf(name));
  return isTaken ? fault.name_taken : undefined;
}

const factsOf = ({ name, content }: StoredKindergarten): Content => ({ ...content, name });

export function Editor({ author, list, stored, onDone, onToggle }: EditorProps): JSX.Element {
  const { territory, has_details } = list;
  /** What the ledger has, as far as this form knows. */
  const [base, setBase] = useState<StoredKindergarten>(stored ?? { territory, kindergarten: 0, name: "", open: true, source: "none", entry: 0, content: {}, problem: null });
  const [typedName, setName] = useState(base.name);
  const [draft, setDraft] = useState(base.content);
  const [outdated, setOutdated] = useState<{ before: Content; after: Content }>();
  const create = useMemo(() => kindergartenCreator(author, list), []);

  const name = typedName === base.name ? base.name : oneLine(typedName);
  const content = tidy(draft, KINDERGARTEN_TEXTS);
  const hasNewDetails = !isSame(content, tidy(base.content, KINDERGARTEN_TEXTS));
  const wrongName = nameError(name, base, list);
  const faults = hasNewDetails ? [...phoneFaults(content, base.content), ...kindergartenFaults(content)] : [];
  const { errorOf, ...checked } = useErrors([...(wrongName ? [{ id: "name", text: wrongName }] : []), ...errorsOf(faults)]);
  const fields = { content: draft, errorOf, onChange: (part: Content) => setDraft({ ...draft, ...part }) };
  const districts = [...new Set(list.kindergartens.flatMap((one) => versionsOf(one.content.district)))];

  async function save(): Promise<void> {
    let saved = base;
    try {
      if (saved.kindergarten === 0) saved = { ...saved, kindergarten: await create(name), name };
      if (saved.name !== name) await saveKindergarten(author, saved, { name });
      saved = { ...saved, name };
      setBase(saved);
      if (hasNewDetails) await saveDetails(author, saved, content);
    } catch (problem) {
      if (!(problem instanceof Problem) || problem.type !== "changed") throw problem;
      const current = (await readKindergartens(author.session, territory)).kindergartens.find((one) => one.kindergarten === saved.kindergarten);
      if (!current) throw problem;
      setBase(current);
      setDraft(rebase(saved.content, draft, current.content));
      if (name === saved.name) setName(current.name);
      // After a lost response, the other change is this form's own.
      if (current.name !== name || !isSame(current.content, content)) return setOutdated({ before: factsOf(saved), after: factsOf(current) });
    }
    onDone(t(stored ? words.saved : words.added, { name }));
  }
  return (
    <section>
      <Heading title={stored ? base.name : words.new} onBack={onDone} />
      {!base.open && <p class="bold">{words.is_closed}</p>}
      {outdated && <Conflict {...outdated} />}
      <DetailsForm {...checked} onSave={save}>
        <Field id="name" label={fact.name} hint={words.name_hint} error={errorOf("name")} value={typedName} onInput={setName} />
        {has_details ? (
          <>
            <TextFields keys={KINDERGARTEN_TEXTS} hints={districts.length > 0 ? { district: t(words.districts, { districts: districts.slice(0, 12).join(", ") }) } : {}} {...fields} />
            <LanguageFields {...fields} />
            <GroupFields {...fields} />
          </>
        ) : (
          <p class="notice note">{words.older_rules}</p>
        )}
      </DetailsForm>
      {stored && (
        <div class="note">
          <Way icon={base.open ? "cross" : "undo"} onClick={onToggle}>
            {base.open ? words.close : words.reopen}
          </Way>
        </div>
      )}
    </section>
  );
}
