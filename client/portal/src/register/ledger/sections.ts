// SPDX-License-Identifier: Apache-2.0
/** Finds the sections that a register means when it names a whole kindergarten. It performs no I/O. */
import type { Kindergarten } from "../../data/answers";
import { parentOf } from "../../data/sections";
import { languagesInName, readLanguages } from "../../kindergartens/sheet/languageWords";
import { groupBy } from "../layout/marks";
import type { Compared } from "./known";

/** A kindergarten under its parent's number. It is open if any section is. */
export interface Whole extends Kindergarten {
  /** The parent comes first. A kindergarten without sections has only itself here. */
  sections: Kindergarten[];
}

export function wholesOf(kindergartens: Kindergarten[]): Whole[] {
  return [...groupBy(kindergartens, parentOf)].map(([parent, all]) => {
    const sections = all.sort((a, b) => Number(b.kindergarten === parent) - Number(a.kindergarten === parent));
    return { ...sections[0], open: sections.some(({ open }) => open), sections };
  });
}

/** A child's place, or one of its wishes. TEXT is the file's name for the kindergarten. */
export interface Mention {
  topic: "place" | "wish";
  text: string;
  child: Compared;
}

/** What the file and the ledger say about the section. The user is asked unless `certain` is set. */
export interface Verdict {
  certain?: number[];
  /** The file asks for no particular one of the open sections, so a wish may be for each. */
  isAnyLanguage?: boolean;
}

const numbersOf = (sections: Kindergarten[]): number[] => sections.map(({ kindergarten }) => kindergarten);

/** Returns the languages that the cell adds to the kindergarten's name. A name such as "Казахский детский сад" adds none. */
const languagesInCell = (text: string, { name }: Whole): string[] => languagesInName(text).filter((code) => !languagesInName(name).includes(code));

/** Returns the languages that the file gives, which may be none, or undefined if they are unreadable or contradict each other. */
function languagesOf({ topic, text, child: { language } }: Mention, whole: Whole): string[] | undefined {
  const inCell = languagesInCell(text, whole);
  const inColumn = language ? readLanguages(language, whole.sections.flatMap(({ taught_in = [] }) => taught_in)) : [];
  if (inCell.length === 0) return inColumn;
  // A family may accept another language in one kindergarten, but a child attends in one language only.
  if (topic === "wish" || !inColumn?.length) return inCell;
  const common = inCell.filter((code) => inColumn.includes(code));
  return common.length > 0 ? common : undefined;
}

/** What the ledger already has counts, unless the file names another language. */
export function judge(mention: Mention, whole: Whole): Verdict {
  const { topic, child } = mention;
  if (!whole.section) return { certain: [whole.kindergarten] };
  const recorded = topic === "place" ? [child.known?.attends] : (child.known?.wishes ?? []);
  const among = (sections: Kindergarten[]): number[] => recorded.filter((number): number is number => numbersOf(sections).includes(number!));
  if (child.kind !== "ordinary") return { certain: topic === "place" && among(whole.sections).length > 0 ? among(whole.sections) : [whole.kindergarten] };

  const languages = languagesOf(mention, whole);
  const named = (languages ?? []).flatMap((code) => whole.sections.filter(({ section }) => section!.language === code));
  const kept = topic === "wish" && named.length > 0 ? [] : among(named.length > 0 ? named : whole.sections);
  if (kept.length > 0) return { certain: kept };
  const isAnyLanguage = languages?.length === 0;
  const open = numbersOf((isAnyLanguage ? whole.sections : named).filter((one) => one.open));
  return open.length === 1 || (topic === "wish" && !isAnyLanguage && open.length > 0) ? { certain: open } : { isAnyLanguage };
}
