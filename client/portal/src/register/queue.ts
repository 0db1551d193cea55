// SPDX-License-Identifier: Apache-2.0
/** Compares a register with the queue, and brings in who is missing. The queue itself says what is done: whoever compares again,
 * after whatever went wrong, goes on from there. */
import type { Kind, State } from "../data/answers";
import { ask, type Problem } from "../data/ask";
import { drawCode, hashCode } from "../data/code";
import { NO_EVIDENCE } from "../desk/evidence";
import type { Actor } from "../staff/answers";
import { forAll, isRefusal, partsOf, READS, type Tell, writeOnce, WRITES } from "../staff/bulk";
import type { Session } from "../staff/session";
import type { Child } from "./check";
import { keepAll, recallAll } from "./kept";

const PSEUDONYMS_MAX = 100;
const CHILDREN_MAX = 1000;

export interface Town {
  territory: number;
  /** The town's time, which has its offset. */
  now: string;
}

/** An application that the queue has, of a child that was asked about. */
interface Known {
  application: number;
  child: string;
  kind: Kind;
  state: State;
  applied_ms: number;
  /** The first half of the hash of its code. */
  secret: string;
}

/** `new`: not in the queue. `ours`: brought in, and its code is here. `elsewhere`: brought in, and its code is not here.
 * `queued`: somebody entered it otherwise. `ended`: it left the queue. `nobody`: the portal has no pseudonym for its number. */
export type Place = "new" | "ours" | "elsewhere" | "queued" | "ended" | "nobody";

export interface Compared extends Child {
  place: Place;
  /** Its pseudonym. */
  child: string;
  application: number;
  code: string;
  applied_ms: number;
  /** The day of `applied_ms`. For a child that is in the queue it is the queue's day, whatever the file has. */
  applied_day: string;
}

/** Whoever brings in a register, where, and who wants to know how far it is. */
export interface Job {
  session: Session;
  actor: Actor;
  town: Town;
  /** The mark of the file: an entry with a privilege says from which one it comes. */
  mark: string;
  tell: Tell;
}

/** Returns: each number's pseudonym, "" for none. What this browser knows is not asked again. */
async function findPseudonyms(children: Child[], job: Job): Promise<Map<string, string>> {
  const known = await recallAll("pseudonyms");
  const unknown = [...new Set(children.map(({ iin }) => iin))].filter((iin) => !known.has(iin));
  await forAll(partsOf(unknown, PSEUDONYMS_MAX), job, READS, async (iin) => {
    const { child } = await ask<{ child: (string | null)[] }>("pseudonyms", { body: { iin }, authorize: job.session.authorize });
    const told = iin.map((number, i): [string, string] => [number, child[i] ?? ""]);
    await keepAll("pseudonyms", told);
    told.forEach(([number, pseudonym]) => known.set(number, pseudonym));
  });
  return known;
}

const keyOf = (child: string, kind: Kind) => `${child} ${kind}`;
const codeKey = ({ town }: Job, { child, kind }: Compared) => `${town.territory} ${keyOf(child, kind)}`;

/** Who has ended may have come again: the last application counts, and before it one that lives. */
async function findKnown(children: string[], job: Job): Promise<Map<string, Known>> {
  const found = new Map<string, Known>();
  const hasEnded = ({ state }: Known) => state === "withdrawn" || state === "enrolled";
  await forAll(partsOf(children, CHILDREN_MAX), job, READS, async (child) => {
    const path = `territories/${job.town.territory}/known`;
    const { applications } = await ask<{ applications: Known[] }>(path, { body: { child }, authorize: job.session.authorize });
    for (const known of applications) {
      const key = keyOf(known.child, known.kind);
      if (!found.has(key) || !hasEnded(known) || hasEnded(found.get(key)!)) found.set(key, known);
    }
  });
  return found;
}

/** The time that the ledger gets: the old order is in its milliseconds. */
const timeOf = ({ day, order }: Child, { now }: Town) => Date.parse(`${day}T00:00:00${now.slice(19)}`) + order;

function dayOf(time_ms: number, { now }: Town): string {
  const offset_ms = Date.parse(`${now.slice(0, 19)}Z`) - Date.parse(now);
  return new Date(time_ms + offset_ms).toISOString().slice(0, 10);
}

async function placeOf(known: Known | undefined, code: string | undefined, applied_ms: number): Promise<Place> {
  if (!known) return "new";
  if (known.state === "withdrawn" || known.state === "enrolled") return "ended";
  if (code && (await hashCode(code)).startsWith(known.secret)) return "ours";
  return known.applied_ms === applied_ms ? "elsewhere" : "queued";
}

/** Says for each child where it stands. Throws: a Problem. */
export async function compare(children: Child[], job: Job): Promise<Compared[]> {
  const pseudonyms = await findPseudonyms(children, job);
  const known = await findKnown([...new Set(children.map(({ iin }) => pseudonyms.get(iin)!).filter(Boolean))], job);
  const codes = await recallAll("codes");
  const compared: Compared[] = [];
  for (const one of children) {
    const child = pseudonyms.get(one.iin)!;
    const found = known.get(keyOf(child, one.kind));
    const applied_ms = timeOf(one, job.town);
    const kept_ms = found?.applied_ms ?? applied_ms;
    const whole = { ...one, child, application: found?.application ?? 0, applied_ms: kept_ms, applied_day: dayOf(kept_ms, job.town), code: "" };
    const code = codes.get(codeKey(job, { ...whole, place: "new" }));
    compared.push({ ...whole, code: code ?? "", place: child ? await placeOf(found, code, applied_ms) : "nobody" });
  }
  return compared;
}

/** Gives each child a code that this browser keeps; if it can not, no entry leaves. What another tab has given meanwhile stays.
 * IS_ANEW: the code that was compared does not count any more. */
async function giveCodes(children: Compared[], job: Job, isAnew = false) {
  const codes = await recallAll("codes");
  for (const child of children) {
    const kept = codes.get(codeKey(job, child));
    child.code = kept && !(isAnew && kept === child.code) ? kept : drawCode();
  }
  await keepAll("codes", children.map((child) => [codeKey(job, child), child.code]));
}

/** Enters the children that are `new`. Returns: what the rules refused. Throws: a Problem. */
export async function bring(children: Compared[], job: Job): Promise<Map<number, Problem>> {
  const refused = new Map<number, Problem>();
  await giveCodes(children, job);
  await forAll(children, job, WRITES, async ({ row, birth_year, kind, category, child, code, applied_ms }) => {
    const evidence = category === "general" ? NO_EVIDENCE : job.mark;
    const secret_hash = await hashCode(code);
    const { territory } = job.town;
    const command = { type: "application", territory, birth_year, kind, category, evidence, child, secret_hash, applied_at: applied_ms } as const;
    try {
      await writeOnce("applications", command, job, "");
    } catch (problem) {
      if (!isRefusal(problem)) throw problem;
      refused.set(row, problem);
    }
  });
  return refused;
}

/** Gives new codes to the children that are `elsewhere`. Throws: a Problem. */
export async function renew(children: Compared[], job: Job): Promise<void> {
  await giveCodes(children, job, true);
  await forAll(children, job, WRITES, async ({ application, code }) => {
    await writeOnce(`applications/${application}/secret`, { type: "secret", application, secret_hash: await hashCode(code) }, job, "");
  });
}
