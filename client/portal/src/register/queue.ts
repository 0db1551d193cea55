// SPDX-License-Identifier: Apache-2.0
/** Reads what the ledger has for the children of a register. The ledger alone says what is done, so comparing again resumes an
 * import after any failure. */
import { useEffect, useMemo } from "preact/hooks";

import type { Kind, Kindergarten, Settings, Territory } from "../data/answers";
import { ask, type Question } from "../data/ask";
import { readIin } from "../data/iin";
import type { Schemas } from "../data/schemas";
import { hashCode } from "../data/secret";
import type { Actor } from "../staff/answers";
import { forAll, forParts, READS, type Tell } from "../staff/bulk";
import type { Session } from "../staff/session";
import type { Scope } from "../staff/territoryGate";
import { useWork, type Work } from "../staff/working";
import { keepAll, recallAll } from "./kept";
import { groupBy } from "./layout/marks";
import type { Comparison } from "./ledger/differences";
import { appliedAt, type Compared, findApplication, type Known, looksImported } from "./ledger/known";
import type { Checked, Child } from "./model";
import { askPseudonyms } from "./pseudonyms";
import { CHILDREN_MAX } from "./unfinished";

/** Whoever brings in a register, where, and who wants to know how far it is. */
export interface Job {
  session: Session;
  actor: Actor;
  town: Territory;
  /** The file's fingerprint, which is the evidence of its entries. */
  mark: string;
  tell: Tell;
  /** It is aborted when the page no longer shows this file or this territory. No further child is then written. */
  signal: AbortSignal;
}

/** Returns a job that is aborted when its component disappears, and the work that shows its progress. */
export function useJob({ session, actor, territory }: Omit<Scope, "refresh">, mark = ""): { job: Job; work: Work } {
  const work = useWork("register");
  const controller = useMemo(() => new AbortController(), []);
  useEffect(() => () => controller.abort(), []);
  return { work, job: { session, actor, town: territory, mark, tell: work.tell, signal: controller.signal } };
}

export interface Ledger extends Comparison {
  kindergartens: Kindergarten[];
  settings: Settings;
  /** The identity numbers that this browser knows, by pseudonym. It is filled only if children are missing. */
  numbers: Map<string, string>;
}

type KnownPage = Omit<Schemas["KnownChildren"], "applications"> & { applications: Known[] };

/** Like ask(), but waits while the gateway is unreachable or busy. */
export async function read<T>(path: string, job: Job, question: Question = { isAgain: true }): Promise<T> {
  let answer: T | undefined;
  await forAll([path], { tell: (progress) => progress.problem && job.tell(progress) }, 1, async () => {
    answer = await ask<T>(path, question);
  });
  return answer!;
}

/** Adds the pseudonyms of NUMBERS to KNOWN, with "" for none, and stores them in the browser. */
async function findPseudonyms(numbers: string[], known: Map<string, string>, job: Job): Promise<void> {
  const unknown = [...new Set(numbers)].filter((iin) => !known.has(iin));
  await askPseudonyms(unknown, job, async (iin, child) => {
    const told = iin.map((number, i): [string, string] => [number, child[i] ?? ""]);
    await keepAll("pseudonyms", told);
    told.forEach(([number, pseudonym]) => known.set(number, pseudonym));
  });
}

const knownPath = ({ town }: Job): string => `territories/${town.territory}/known`;

/** Returns all applications of the CHILDREN by pseudonym, the oldest first. */
async function findKnown(children: string[], job: Job): Promise<Map<string, Known[]>> {
  const found = new Map<string, Known[]>();
  await forParts([...new Set(children)].filter(Boolean), CHILDREN_MAX, job, READS, async (child) => {
    const { applications } = await ask<KnownPage>(knownPath(job), { body: { child }, authorize: job.session.authorize });
    for (const known of applications) found.set(known.child, [...(found.get(known.child) ?? []), known]);
  });
  return found;
}

/** Returns the territory's applications that are live or attend. */
export async function listActive(job: Job): Promise<Known[]> {
  const active: Known[] = [];
  for (let after: number | undefined = 0; after !== undefined; ) {
    const page: KnownPage = await read(knownPath(job), job, { body: { after }, authorize: job.session.authorize });
    active.push(...page.applications);
    after = page.next;
  }
  return active;
}

export const codeKey = ({ town }: Job, { child, kind }: { child: string; kind: Kind }): string => `${town.territory} ${child} ${kind}`;

/** Sets `code` and `spentCode` of CHILD. A code is stored under the kind that the file had, so it moves when that is corrected. */
async function findCode(child: Compared, applications: Known[], codes: Map<string, string>, job: Job): Promise<void> {
  const ownerOf = async (key: string): Promise<Known | undefined> => {
    const hash = codes.get(key) && applications.length > 0 ? await hashCode(codes.get(key)!) : "";
    return applications.find(({ secret }) => hash.startsWith(secret));
  };
  const key = codeKey(job, child);
  const otherKey = codeKey(job, { child: child.child, kind: child.kind === "ordinary" ? "correctional" : "ordinary" });
  if (child.known && (await ownerOf(otherKey)) === child.known) {
    const swapped: [string, string][] = [[key, codes.get(otherKey)!], [otherKey, codes.get(key) ?? ""]];
    await keepAll("codes", swapped);
    swapped.forEach(([name, code]) => codes.set(name, code));
  }
  const owner = await ownerOf(key);
  if (child.known && owner === child.known) child.code = codes.get(key)!;
  else if (child.known || owner) child.spentCode = codes.get(key);
}

async function compareChildren(children: Child[], active: Known[], pseudonyms: Map<string, string>, job: Job): Promise<Compared[]> {
  const { now } = job.town;
  // An active application of the child's own kind is always preferred, so only the others need their ended ones.
  const listed = groupBy(active, ({ child }) => child);
  const kindsOf = (iin: string): Kind[] => listed.get(pseudonyms.get(iin)!)?.map(({ kind }) => kind) ?? [];
  const unlisted = children.filter(({ iin, kind }) => !kindsOf(iin).includes(kind));
  const applications = await findKnown(unlisted.map(({ iin }) => pseudonyms.get(iin)!), job);
  const rows = groupBy(children, ({ iin }) => iin);
  const allKinds = new Set(children.map(({ kind }) => kind));
  const codes = await recallAll("codes");
  const compared: Compared[] = [];
  for (const one of children) {
    const pseudonym = pseudonyms.get(one.iin)!;
    const own = applications.get(pseudonym) ?? listed.get(pseudonym) ?? [];
    const known = findApplication(one, own.filter(({ imported }) => !imported?.undone), { ownKinds: rows.get(one.iin)!.map(({ kind }) => kind), allKinds, now });
    const child: Compared = { ...one, child: pseudonym, applied_ms: appliedAt(one, now), known, isImported: false, code: "" };
    await findCode(child, own, codes, job);
    child.isImported = known !== undefined && (child.code !== "" || looksImported(known) || known.applied_ms === child.applied_ms);
    compared.push(child);
  }
  return compared;
}

/** Divides the applications that belong to no child of the file. Identity numbers are rationed, so those of the other rows are sent
 * only if there is such an application. A child whose row is left out is not missing. */
async function compareOthers(others: Known[], checked: Checked, pseudonyms: Map<string, string>, job: Job): Promise<Pick<Comparison, "gone" | "missing">> {
  if (others.length === 0) return { gone: [], missing: [] };
  const leftOut = checked.faults.flatMap(({ wrong, iin = "" }) => (!["twice", "left", "adult_iin"].includes(wrong) && readIin(iin) ? iin : []));
  await findPseudonyms([...checked.gone.map(({ iin }) => iin), ...leftOut], pseudonyms, job);
  const goneRows = new Map(checked.gone.map((gone) => [`${pseudonyms.get(gone.iin)} ${gone.kind}`, gone]));
  const mentioned = new Set(leftOut.map((iin) => pseudonyms.get(iin)));
  const rowOf = ({ child, kind }: Known): Checked["gone"][number] | undefined => goneRows.get(`${child} ${kind}`);
  return {
    gone: others.filter(rowOf).map((known) => ({ gone: rowOf(known)!, known })),
    missing: others.filter((known) => !rowOf(known) && !mentioned.has(known.child) && looksImported(known)),
  };
}

/** Throws: a Problem. */
export async function compare(checked: Checked, job: Job): Promise<Ledger> {
  const { territory, now } = job.town;
  const pseudonyms = await recallAll("pseudonyms");
  await findPseudonyms(checked.children.map(({ iin }) => iin), pseudonyms, job);
  const active = await listActive(job);
  const children = await compareChildren(checked.children, active, pseudonyms, job);
  const matched = new Set(children.map(({ known }) => known?.application));
  const others = active.filter(({ application }) => !matched.has(application));
  const { gone, missing } = await compareOthers(others, checked, pseudonyms, job);
  // Without a signature, the gateway's cache could still show a register as open that has just been closed.
  const signed = { authorize: job.session.authorize };
  const [{ settings }, { kindergartens }] = await Promise.all([
    read<Territory>(`territories/${territory}`, job, signed),
    read<Schemas["Kindergartens"]>(`territories/${territory}/kindergartens`, job, signed),
  ]);
  const numbers = new Map(missing.length > 0 ? [...pseudonyms].map(([iin, child]) => [child, iin]) : []);
  return { children, gone, missing, now, kindergartens, settings, numbers };
}
