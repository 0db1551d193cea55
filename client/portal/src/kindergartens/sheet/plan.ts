// SPDX-License-Identifier: Apache-2.0
/** Compares a file's tables with the stored kindergartens, and plans what to write.
 *
 * Invariants:
 * 1. Every row with text is in exactly one item of the plan, or is left out with a reason.
 * 2. The plan depends only on the file, the decisions and the ledger. Once it is written, the same file changes nothing.
 * 3. A listing describes a whole kindergarten, whose facts are its parent's. No section is changed, closed or removed. */
import { oneLine } from "../../words/line";
import { differingKeys, isObject, KINDERGARTEN_TEXTS, kindergartenFaults, tidy, versionsOf } from "../content";
import { excessOf, keyOf } from "../names";
import type { Content, StoredKindergarten, StoredKindergartens } from "../stored";
import { type Whole, wholesOf } from "../whole";
import { unifyDistricts } from "./districts";
import { applyFacts, type Reading } from "./facts";
import { type Division, divisionOf, liftSections, ownNamesOf, sectionsAfter, strayGroups } from "./languages";
import { gatherListings, type Listing } from "./listings";
import { aliasesOf, matchListings } from "./matching";
import { Account, type Decisions, type LeftOut, type Place, type Question, type Reason, readRows, type Remark } from "./rows";
import type { Table } from "./tables";

/** The rows of all sheets together. A larger file is something other than one territory's kindergartens. */
export const ROW_COUNT_MAX = 10_000;
const NUMBER_MAX = 2 ** 32 - 1;

export interface Item {
  /** The id of its listing. */
  id: string;
  places: Place[];
  /** Undefined for a new kindergarten. */
  whole?: Whole;
  name: string;
  content: Content;
  /** The keys of the content that change. */
  changed: string[];
  division?: Division;
  /** The name in the file, if the short name was derived from it or has to be corrected. */
  source?: string;
  /** Why the short name must be corrected before anything is written. */
  fault?: "empty" | "long" | "taken";
}

export interface Plan {
  added: Item[];
  changed: Item[];
  unchanged: Item[];
  leftOut: LeftOut[];
  remarks: Remark[];
  questions: Question[];
  /** The open kindergartens that the file does not mention. They stay as they are. */
  absent: StoredKindergarten[];
}

interface Planning extends Reading {
  /** The stored districts that have translations, by each of their spellings. */
  districts: Map<string, unknown>;
}

const isNaming = ({ name, whole }: Item): boolean => name !== whole?.parent.name;

function contentOf(listing: Listing, whole: Whole | undefined, planning: Planning): Content {
  const { districts } = planning;
  const before = whole?.parent.content ?? {};
  const [first, ...others] = listing.rows;
  const isLegal = listing.written !== listing.short && listing.written !== oneLine(whole?.parent.name ?? "") && listing.legalNames.length === 0;
  const cells = isLegal ? [...first.cells, { role: "legal_name" as const, heading: "", text: listing.written }] : first.cells;
  const content = applyFacts(whole, [{ ...first, cells }, ...others], planning);
  if (content.district !== before.district) content.district = districts.get(content.district as string) ?? content.district;
  return content;
}

/** A kindergarten is renamed only if the file spells out a short name for it that is not just another spelling. */
function nameOf(listing: Listing, stored: StoredKindergarten, account: Account): string {
  const isKept = listing.number === stored.kindergarten ? oneLine(stored.name) === listing.short : aliasesOf(listing, account).includes(keyOf(stored.name));
  return isKept || listing.written !== listing.short ? stored.name : listing.short;
}

/** Returns the item for LISTING, or undefined if it has recorded its rows as left out. */
function itemOf(listing: Listing, whole: Whole | undefined, planning: Planning): Item | undefined {
  const { account, remarks } = planning;
  const stored = whole?.parent;
  const [first, ...others] = listing.rows;
  const leave = (rows: typeof others, reason: Reason): undefined => void rows.forEach((row) => account.leave(row, reason));
  const { sheet, row, closed } = first;

  if (!stored && closed && !account.confirm(first, "closed", closed)) return leave(others, "declined");
  if (whole && whole.open === Boolean(closed)) remarks.push({ sheet, row, kind: whole.open ? "stays_open" : "stays_closed", text: closed || whole.parent.name });
  const applied = contentOf(listing, whole, planning);
  const changed = differingKeys(stored?.content ?? {}, applied);
  const content = changed.length > 0 ? tidy(applied, KINDERGARTEN_TEXTS) : applied;
  const division = divisionOf(whole, content, first, account);
  // The parent's details must also have room for `section`.
  const section = division && { section: { parent: stored?.kindergarten ?? NUMBER_MAX, language: division.keeper } };
  const [fault] = changed.length > 0 || division ? kindergartenFaults({ ...tidy(content, KINDERGARTEN_TEXTS), ...section }) : [];
  if (fault) return leave(listing.rows, fault[1] === "size" || fault[1] === "many_groups" || changed.includes(fault[0]) ? "too_large" : "bad_stored");
  const strays = division || changed.includes("groups") ? strayGroups(content, sectionsAfter(whole, division)) : [];
  if (strays.length > 0) remarks.push({ sheet, row, kind: "stray_groups", text: strays.join(", ") });
  const places = listing.rows.map((one) => ({ sheet: one.sheet, row: one.row }));
  return { id: listing.id, places, whole, name: stored ? nameOf(listing, stored, account) : listing.short, content, changed, division };
}

/** A plan before the user's corrections of the short names. They are applied separately, because that is cheap. */
export interface Comparison extends Omit<Plan, "added" | "changed" | "unchanged"> {
  items: [Item, Listing][];
  /** The keys of the stored names that stay. */
  keptNames: string[];
}

export function compare(tables: Table[], decisions: Decisions, seen: StoredKindergartens): Comparison {
  const account = new Account(decisions);
  const wholes = new Map(wholesOf(seen.kindergartens).map((whole) => [whole.parent, whole]));
  const parents = [...wholes.keys()];
  const translated = parents.map(({ content }) => content.district).filter(isObject);
  const districts = new Map(translated.flatMap((district) => versionsOf(district).map((text) => [text, district] as const)));
  const planning: Planning = { account, remarks: [], districts, ownNames: parents.flatMap(({ content }) => ownNamesOf({ language_names: content.language_names })) };
  const rows = readRows(tables, account);
  unifyDistricts(rows, parents, account);
  liftSections(rows, [...wholes.values()]);
  const listings = gatherListings(rows, account);
  const matches = matchListings(listings, parents, account);

  const items: Comparison["items"] = [];
  for (const listing of listings) {
    const match = matches.get(listing)!;
    if (match === "unanswered") for (const row of listing.rows) account.leave(row, match);
    const item = match !== "unanswered" && itemOf(listing, match === "new" ? undefined : wholes.get(match), planning);
    if (item) items.push([item, listing]);
  }
  const matched = new Set(matches.values());
  const renamed = new Set(items.filter(([item]) => isNaming(item)).map(([item]) => item.whole?.parent));
  const sheets = tables.map(({ sheet }) => sheet.name);
  return {
    items,
    keptNames: seen.kindergartens.filter((one) => !renamed.has(one)).map(({ name }) => keyOf(name)),
    leftOut: account.leftOut.sort((a, b) => sheets.indexOf(a.sheet) - sheets.indexOf(b.sheet) || a.row - b.row),
    remarks: planning.remarks,
    questions: [...account.questions.values()],
    absent: parents.filter((one) => wholes.get(one)!.open && !matched.has(one)),
  };
}

/** Gives the new and the renamed kindergartens their short names, which must differ from all others. NAMES has the user's
 * corrections, by the id of an item. */
export function makePlan({ items, keptNames, ...rest }: Comparison, names: Partial<Record<string, string>>): Plan {
  const plan: Plan = { ...rest, added: [], changed: [], unchanged: [] };
  const taken = new Set(keptNames);

  function named(item: Item, { hasNamesake, distinct, written, legalNames, short }: Listing): Item {
    const name = oneLine(names[item.id] ?? (hasNamesake || taken.has(keyOf(item.name)) ? distinct : item.name));
    const key = keyOf(name);
    const fault = !name ? "empty" : excessOf(name) > 0 ? "long" : taken.has(key) ? "taken" : undefined;
    taken.add(key);
    return { ...item, name, fault, source: fault || item.id in names || name !== written ? written || legalNames[0] || short : undefined };
  }
  for (const [item, listing] of items) {
    const list = !item.whole ? plan.added : isNaming(item) || item.changed.length > 0 || item.division ? plan.changed : plan.unchanged;
    list.push(isNaming(item) ? named(item, listing) : item);
  }
  return plan;
}

/** Whether the file has text, but no column of names anywhere. */
export const hasNoTable = ({ added, changed, unchanged, leftOut }: Plan): boolean =>
  added.length + changed.length + unchanged.length === 0 && leftOut.some(({ reason }) => reason === "no_names") && leftOut.every(({ reason }) => ["no_names", "heading", "title"].includes(reason));

export const isAnswered = ({ questions }: Plan): boolean => questions.every(({ answer }) => answer !== undefined);

/** Whether the user has answered every question and corrected every name. */
export const isSettled = (plan: Plan): boolean => isAnswered(plan) && ![...plan.added, ...plan.changed].some(({ fault }) => fault);
