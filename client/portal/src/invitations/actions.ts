// SPDX-License-Identifier: Apache-2.0
/** What an administrator does with invitations. Each request is idempotent, and is repeated while the gateway is unreachable.
 * The gateway skips an invitation that has changed since the page showed it. */
import { ask, Problem } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { post } from "../data/write";
import { actorRequest } from "../record/actorRequest";
import type { Actor } from "../staff/answers";
import { forAll, forParts, patiently, type Tell, WRITES } from "../staff/bulk";
import { type Session, write } from "../staff/session";
import { type Invitations, listPath, type Row } from "./answers";
import { makeSecret } from "./link";
import { type Unfinished, unfinishedOf, type UsedRow } from "./rows";
import { completeHead, removeHead } from "./sectionRights";

const ITEMS_MAX = 400;
/** How often new actor numbers are requested, when other administrators keep taking them. */
const ROUNDS_MAX = 5;

export interface Job {
  session: Session;
  actor: Actor;
  territory: number;
  tell: Tell;
}

type Changed = Required<Schemas["ChangedInvitations"]["kindergartens"][number]>;

/** A link that this page has created. The secret exists only in memory. */
export type NewLink = Omit<Changed, "actor"> & { secret: string };

const itemOf = ({ kindergarten, invitation }: Row): object => ({ kindergarten, version: invitation?.version ?? null });

/** Posts ITEMS in parts, and passes the items of each response to ON_PART. */
function postParts<T>(action: string, items: object[], job: Job, onPart: (done: T[]) => void): Promise<void> {
  return forParts(items, ITEMS_MAX, job, 1, async (kindergartens) => {
    const question = { body: { kindergartens }, authorize: job.session.authorize };
    onPart((await post<{ kindergartens: T[] }>(listPath(job.territory) + action, question)).kindergartens);
  });
}

export const readRows = (job: Job): Promise<Invitations> => patiently(job, () => ask(listPath(job.territory), { authorize: job.session.authorize }));

/** Creates a link for each of ROWS, and passes those that the gateway has stored to ON_LINKS. Returns their number. */
export async function createLinks(rows: Row[], job: Job, onLinks: (links: NewLink[]) => void): Promise<number> {
  const made = await Promise.all(rows.map(makeSecret));
  const secrets = new Map(rows.map(({ kindergarten }, i) => [kindergarten, made[i].secret]));
  const items = rows.map((row, i) => ({ ...itemOf(row), secret_hash: made[i].hash }));
  let count = 0;
  await postParts<Omit<NewLink, "secret">>("", items, job, (done) => {
    count += done.length;
    onLinks(done.map((link) => ({ ...link, secret: secrets.get(link.kindergarten)! })));
  });
  return count;
}

/** Ends the invitations of ROWS, which also rejects their waiting devices. Returns the number of those that ended. */
export async function cancel(rows: Row[], job: Job): Promise<number> {
  let count = 0;
  await postParts("/cancel", rows.map(itemOf), job, (done) => (count += done.length));
  return count;
}

/** Signs an `actor` entry for each of ROWS. Returns the rows whose actor number somebody else has taken meanwhile. */
async function approveOnce(rows: UsedRow[], job: Job): Promise<UsedRow[]> {
  const numbers = new Map<number, number>();
  const taken: UsedRow[] = [];
  const tellProblem: Tell = ({ problem }) => job.tell({ done: 0, all: rows.length, problem });

  await postParts<Pick<Changed, "kindergarten" | "actor">>("/reserve", rows.map(itemOf), { ...job, tell: tellProblem }, (done) => {
    for (const { kindergarten, actor } of done) numbers.set(kindergarten, actor);
  });
  const reserved = rows.filter(({ kindergarten }) => numbers.has(kindergarten));
  await forAll(reserved, job, WRITES, async (row) => {
    const number = numbers.get(row.kindergarten)!;
    // The key is the one whose digits the administrator saw.
    const { kindergarten, invitation } = row;
    const command = { type: "actor", number, role: "kindergarten", territory: job.territory, kindergarten, key_hash: invitation.device.key_hash } as const;
    try {
      await write(job.session, job.actor, "actors", command, {}, actorRequest(number));
    } catch (problem) {
      if (!(problem instanceof Problem) || problem.type !== "conflict") throw problem;
      taken.push(row);
    }
  });
  return taken;
}

/** Finishes the approval or the removal of DEVICE. Returns false if somebody has begun to remove a device that was being approved. */
export function finish(device: Unfinished, job: Job): Promise<boolean> {
  return patiently(job, () => (device.is_being_removed ? removeHead(job, device).then(() => true) : completeHead(job, device)));
}

/** Makes the devices of ROWS heads of their kindergartens: first of the parent's number, and then of the other sections.
 * The next list of invitations shows the outcome. */
export async function approve(rows: UsedRow[], job: Job): Promise<void> {
  let left = rows;
  for (let round = 0; round < ROUNDS_MAX && left.length > 0; round++) left = await approveOnce(left, job);

  const keys = new Map(rows.map(({ kindergarten, invitation }) => [kindergarten, invitation.device.key_hash]));
  const { kindergartens } = await readRows(job);
  const lacking = kindergartens.flatMap(unfinishedOf).filter(({ kindergarten, key_hash }) => keys.get(kindergarten) === key_hash);
  // They go one by one, because each takes the next free actor number.
  await forAll(lacking, job, 1, async (device) => void (await completeHead(job, device)));
}
