// SPDX-License-Identifier: Apache-2.0
/** Writes the entries of an import. The entries of one child are written in order, and each leaves a state from which the next
 * comparison continues. */
import { losses as words } from "words/importing";

import { Problem } from "../../data/ask";
import type { Schemas } from "../../data/schemas";
import { drawCode, hashCode } from "../../data/secret";
import type { Command } from "../../record/record";
import { type Entry, type Refusal, type Steps, writeLanes } from "../../staff/batch";
import { isRefusal, partsOf, type Tell } from "../../staff/bulk";
import { keepAll, recallAll } from "../kept";
import { groupBy } from "../layout/marks";
import { codeKey, type Job } from "../queue";
import { type Correction, erases, type KindergartenOf } from "./differences";
import { type Compared, type Known, localTime, type Present } from "./known";
import { readStored } from "./stored";
import { listToWrite, type Wishing } from "./wishes";

/** The beginning of each request id, as in statemachine/record/import_request.h. */
const REQUEST_PREFIX = "6b7a722f";
const UNDO_PREFIX = `${REQUEST_PREFIX}756e646f`;
const CORRECTION_PREFIX = `${REQUEST_PREFIX}636f7272`;
/** The notifier is asked again before the entries of this many applications, which take a few seconds. */
const CHECKED_TOGETHER = 500;

/** Returns the precondition that the application is still as KNOWN describes it, and has TWINS if they are given. */
type SeenOf = (known: Known, twins?: number[]) => { seen: object };

/** Writes the entries of all ITEMS, and returns the refusals in their order. Each queue is a lane, because the
 * application number decides between equal dates (R5). */
async function writeAll<T>(
  items: T[],
  queueOf: (item: T) => Pick<Known, "birth_year" | "kind">,
  job: Job,
  stepsOf: (item: T, seenOf: SeenOf) => Steps,
  { isSequential = false, prefix = REQUEST_PREFIX } = {},
): Promise<Refusal<T>[]> {
  if (job.signal.aborted) return [];
  const seenOf: SeenOf = ({ state, category, birth_year, kind, applied_ms, attends, wishes }, twins) => ({
    seen: { state, category, birth_year, kind, applied_at: localTime(applied_ms, job.town.now), attends, wishes, twins },
  });
  const lanes = [...groupBy(items, (item) => `${queueOf(item).birth_year} ${queueOf(item).kind}`).values()];
  const writer = { ...job, prefix, isSequential };
  const refusals = groupBy(await writeLanes(lanes, writer, (item) => stepsOf(item, seenOf)), ({ item }) => item);
  return items.flatMap((item) => refusals.get(item) ?? []);
}

/** Like writeAll(), for entries that erase what the notifier stores. `seen` covers only the ledger, so the notifier is
 * asked just before each part is written. It refuses an application whose family has subscribed since the preview. */
async function writeErasing<T>(
  items: T[],
  knownOf: (item: T) => Known,
  job: Job,
  stepsOf: (item: T, seenOf: SeenOf) => Steps,
  prefix?: string,
): Promise<Refusal<T>[]> {
  const sorted = [...items].sort((a, b) => knownOf(a).application - knownOf(b).application);
  const problem = new Problem("subscribed", words.subscribed);
  const refusals: Refusal<T>[] = [];
  for (const [i, part] of partsOf(sorted, CHECKED_TOGETHER).entries()) {
    if (job.signal.aborted) break;
    const stored = await readStored(part.map(knownOf), job);
    const isNew = (known: Known): boolean => !known.stored?.by_family && !!stored.get(known.application)?.by_family;
    const tell: Tell = (own) => job.tell({ ...own, done: i * CHECKED_TOGETHER + own.done, all: items.length });
    refusals.push(...part.filter((item) => isNew(knownOf(item))).map((item) => ({ item, problem })));
    const unchanged = part.filter((item) => !isNew(knownOf(item)));
    refusals.push(...(await writeAll(unchanged, knownOf, { ...job, tell }, stepsOf, { prefix })));
  }
  return refusals;
}

type Change = Command & { application: number };

const change = (command: Change, besides?: object): Entry =>
  ({ path: `applications/${command.application}/${command.type}`, command, besides });

/** Ends the application, or removes the place that it has. */
const endingOf = ({ application, attends }: Known): Change => ({ type: attends ? "leave" : "withdraw", application });

/** Returns a code for each child, which this browser has stored; if it cannot, no entry is sent. A code that an interrupted run or
 * another tab has given is kept, because its entry may still arrive. */
async function giveCodes(children: Compared[], job: Job): Promise<Map<Compared, string>> {
  const kept = await recallAll("codes");
  const codes = new Map<Compared, string>();
  for (const child of children) {
    const code = kept.get(codeKey(job, child));
    codes.set(child, code && code !== child.spentCode ? code : drawCode());
  }
  await keepAll("codes", [...codes].map(([child, code]) => [codeKey(job, child), code]));
  return codes;
}

/** Creates the application of CHILD, and returns its number. A closed register takes no date, so the date is corrected afterwards.
 * For a child with a place, the gateway makes the application rest, so that it is not called. */
async function* apply(child: Compared, code: string, isClosed: boolean, { town, mark }: Job): Steps<number> {
  const { birth_year, kind, category, applied_ms } = child;
  const fields = { territory: town.territory, birth_year, kind, category, evidence: mark };
  const command = { type: "application", ...fields, child: child.child, secret_hash: await hashCode(code), applied_at: isClosed ? undefined : applied_ms } as const;
  const besides = child.attends === undefined ? {} : { rest_with_code: code };
  const { application } = (yield { path: "applications", command, besides }) as Schemas["Entered"];
  if (isClosed && !child.isUndated) yield change({ type: "redate", application, applied_at: applied_ms, evidence: mark });
  return application;
}

/** Enters new children, and records the places of those that have one. Throws: a Problem that concerns all entries. */
export async function bring(children: Compared[], kindergartenOf: KindergartenOf, isClosed: boolean, job: Job): Promise<Refusal<Compared>[]> {
  const codes = await giveCodes(children.filter(({ known }) => !known), job);
  // Children with a place come first, so that they pass through the queue before others stand in it.
  const ordered = [...children.filter(({ attends }) => attends !== undefined), ...children.filter(({ attends }) => attends === undefined)];
  return writeAll(ordered, (child) => child, job, async function* (child) {
    const application = child.known?.application ?? (yield* apply(child, codes.get(child)!, isClosed, job));
    if (child.attends === undefined) return;
    try {
      yield change({ type: "attend", application, kindergarten: kindergartenOf(child)!, evidence: job.mark });
    } catch (problem) {
      // Another administrator has just imported this child, so our application is a second one.
      if (isRefusal(problem) && problem.type === "duplicate") yield change({ type: "withdraw", application });
      throw problem;
    }
  });
}

/** Writes the lists of the CHILDREN that are in the ledger. An open place goes at once to the first child that wishes for it (R25b),
 * so each queue's lists are written one after another, in calling order. Throws: a Problem that concerns all entries. */
export async function wish(children: Compared[], wishing: Wishing, job: Job): Promise<Refusal<Compared>[]> {
  const due = children.filter((child): child is Present => child.known !== undefined && listToWrite(child, wishing) !== undefined);
  due.sort((a, b) => a.known.position! - b.known.position!);
  async function* writeList(child: Present, seenOf: SeenOf): Steps {
    const [first, second = 0, third = 0, fourth = 0, fifth = 0] = listToWrite(child, wishing)!;
    yield change({ type: "wish", application: child.known.application, first, second, third, fourth, fifth }, seenOf(child.known));
  }
  return writeAll(due, ({ known }) => known, job, writeList, { isSequential: true });
}

/** Ends the APPLICATIONS, each with one entry. One that has changed or got a twin since it was read is refused. Throws: a Problem
 * that concerns all entries. */
export const undo = (applications: Known[], job: Job): Promise<Refusal<Known>[]> =>
  writeErasing(applications, (known) => known, job, async function* (known, seenOf) {
    yield change(endingOf(known), seenOf(known, []));
  }, UNDO_PREFIX);

/** Gives new codes to the children. Throws: a Problem that concerns all entries. */
export async function renew(children: Present[], job: Job): Promise<Refusal<Compared>[]> {
  const codes = await giveCodes(children, job);
  return writeErasing(children, ({ known }) => known, job, async function* (child, seenOf) {
    const secret_hash = await hashCode(codes.get(child)!);
    const { application, code_tag } = child.known;
    yield change({ type: "secret", application, secret_hash }, { seen: { ...seenOf(child.known).seen, code_tag } });
  });
}

function commandsOf({ subject, known, wanted, kindergarten }: Correction, evidence: string): Change[] {
  const { application } = known;
  if (!wanted) return [endingOf(known)];
  const { birth_year, kind, category, applied_ms } = wanted;
  if (subject === "returns") return [{ type: "reinstate", application }];
  if (subject === "category") return [{ type: "reclassify", application, category, evidence }];
  if (subject === "queue") return [{ type: "correct", application, birth_year, kind }];
  if (subject !== "attends") return [{ type: "redate", application, applied_at: applied_ms, evidence }];
  const attend: Change = { type: "attend", application, kindergarten: kindergarten!, evidence };
  if (known.attends) return [{ type: "leave", application }, attend];
  return known.state === "called" ? [{ type: "rest", application }, attend] : [attend];
}

/** The rules check the date against the birth year at each entry, so an earlier birth year is written before the date. */
const comesFirst = ({ subject, known, wanted }: Correction): number => Number(subject === "queue" && wanted!.birth_year < known.birth_year);

/** Writes the corrections, which are in the order of SUBJECTS for each application. An application that has changed since it was
 * compared is refused. Throws: a Problem that concerns all entries. */
export async function correct(corrections: Correction[], job: Job): Promise<Refusal<Correction[]>[]> {
  const byApplication = [...groupBy(corrections, ({ known }) => known).values()];
  const prefix = CORRECTION_PREFIX;
  const knownOf = (own: Correction[]): Known => own[0].known;
  async function* write(own: Correction[], seenOf: SeenOf): Steps {
    const commands = [...own].sort((a, b) => comesFirst(b) - comesFirst(a)).flatMap((correction) => commandsOf(correction, job.mark));
    for (const [i, command] of commands.entries()) yield change(command, i === 0 ? seenOf(own[0].known) : {});
  }
  return [
    ...(await writeAll(byApplication.filter((own) => !own.some(erases)), knownOf, job, write, { prefix })),
    ...(await writeErasing(byApplication.filter((own) => own.some(erases)), knownOf, job, write, prefix)),
  ];
}
