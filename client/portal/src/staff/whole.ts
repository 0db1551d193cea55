// SPDX-License-Identifier: Apache-2.0
/** Joins the sections of a kindergarten into the one kindergarten that its head sees. One without sections has one part. */
import type { Kind } from "../data/answers";
import type { Timed } from "../data/schedule";
import type { Schemas } from "../data/schemas";
import type { Actor, Arriving, Attending, Ended, OwnKindergarten, OwnPlaces, Referred } from "./answers";

export interface Part {
  own: OwnKindergarten;
  /** The actor that signs this part's commands. */
  actor: Actor;
  /** The name of a section's language. */
  language?: string;
}

/** A row of a list, with the part that it belongs to. */
export type InPart<Row> = Row & { part: Part };

export interface Whole extends Pick<OwnKindergarten, "name" | "index" | "now" | keyof Timed> {
  /** The parts that this device has access to, in the order of their numbers. */
  parts: Part[];
  /** The names of the languages of the open sections that it has no access to. No list has their rows. */
  withheld: string[];
  /** The names of the languages of instruction, without those of closed sections. */
  languages: string[];
  hasSections: boolean;
  /** The part that has the special groups, if this device has access to it. */
  parent?: Part;
  isOpen: boolean;
  places: InPart<OwnPlaces>[];
  referred: InPart<Referred>[];
  ended: InPart<Ended>[];
  attending: InPart<Attending>[];
  arriving: InPart<Arriving>[];
  wishing: InPart<Schemas["Wishing"]>[];
}

const languageOf = (own: OwnKindergarten): string | undefined => own.section && own.taught_in?.[0].name;

/** Joins the overview READ, which ACTOR's kindergarten gave, with its other sections. WRITTEN has the responses to this
 * page's commands, by kindergarten. Each replaces its part until READ is newer. */
export function joinSections(read: OwnKindergarten, actor: Actor, written: Record<number, OwnKindergarten> = {}): Whole {
  const first = { kindergarten: read.kindergarten, open: read.open, taught_in: { name: languageOf(read) ?? "" }, actor: actor.number, overview: read };
  const sections = [first, ...(read.other_sections ?? [])].sort((a, b) => a.kindergarten - b.kindergarten);
  const parts = sections.flatMap(({ kindergarten, actor: number, overview }): Part[] => {
    if (!overview || !number) return [];
    const own = written[kindergarten]?.index >= read.index ? written[kindergarten] : overview;
    return [{ own, actor: { ...actor, number, kindergarten }, language: languageOf(own) }];
  });
  /** Each part's list is already sorted, so COMPARE only interleaves the lists of several. */
  function rows<Row>(listOf: (own: OwnKindergarten) => Row[] | undefined, compare?: (a: Row, b: Row) => number): InPart<Row>[] {
    const all = parts.flatMap((part) => (listOf(part.own) ?? []).map((row) => ({ ...row, part })));
    return compare && parts.length > 1 ? all.sort(compare) : all;
  }
  const open = sections.filter((section) => section.open);
  const { index, now, next_morning, next_evening, late, halted } = parts.map(({ own }) => own).sort((a, b) => b.index - a.index)[0];
  return {
    name: read.section?.name ?? read.name,
    index,
    now,
    next_morning,
    next_evening,
    late,
    halted,
    parts,
    withheld: open.filter(({ overview }) => !overview).map(({ taught_in }) => taught_in.name),
    languages: (read.section ? open.map(({ taught_in }) => taught_in) : (read.taught_in ?? [])).map(({ name }) => name),
    hasSections: read.section !== undefined,
    parent: parts.find(({ own }) => own.kindergarten === (read.section?.parent ?? read.kindergarten)),
    isOpen: open.length > 0,
    places: rows((own) => own.places, (a, b) => b.birth_year - a.birth_year),
    referred: rows((own) => own.referred),
    ended: rows((own) => own.ended, (a, b) => b.date.localeCompare(a.date)),
    attending: rows((own) => own.attending, (a, b) => a.birth_year - b.birth_year),
    arriving: rows((own) => own.arriving),
    wishing: rows((own) => own.wishing, (a, b) => a.birth_year - b.birth_year),
  };
}

/** Returns the part in which a place of KIND can be reported: the parent for a special group, and otherwise the one with
 * the number KINDERGARTEN. Returns undefined if that part is closed or withheld. */
export function partForPlace({ parts, parent }: Whole, kind: Kind, kindergarten?: number): Part | undefined {
  const part = kind === "ordinary" ? parts.find(({ own }) => own.kindergarten === kindergarten) : parent;
  return part?.own.open ? part : undefined;
}

/** Returns false if PART has become a section, or has changed its language, in the newer WHOLE. */
export const hasSameLanguage = ({ parts }: Whole, part: Part): boolean =>
  parts.some(({ own, language }) => own.kindergarten === part.own.kindergarten && language === part.language);

/** Returns the language of the section in which APPLICATION is among ROWS. */
export const languageIn = (rows: InPart<{ application: number }>[] | undefined, application: number): string | undefined =>
  rows?.find((row) => row.application === application)?.part.language;
