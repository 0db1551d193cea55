// SPDX-License-Identifier: Apache-2.0
/** Deletes children from this device. Only the family's own request does so: an enrolled child still needs its code.
 *
 * The deletion lists what stays, and removes everything else. It therefore also covers a name that a page begins to
 * store later, and what an earlier release or an earlier number of the child has left. */
import { destinationOf } from "../data/application";
import { allChildren, type Child } from "../data/children";
import { kindergartensCopyName } from "../data/kindergartens";
import { findSubscription } from "../data/push";
import { forgetPushToken, keepPushToken, pushTokens } from "../data/pushTokens";
import type { Schemas } from "../data/schemas";
import { cancel, storedWrites, unansweredApplications } from "../data/sending";
import { countDeletion, keep, namesOf } from "../data/store";
import { forgetTyped } from "../data/typed";
import { starsName } from "../wishes/wished";

/** A child, or an application that has no number yet, and so is known only by its code. */
export type Owner = Pick<Child, "code"> & Partial<Child>;

/** The first parts of the names that belong to no family: the device's own, and those of the staff pages. */
const UNRELATED = [
  "deletions", "cluster", "checkpoint",
  "closing", "invited", "kindergartenImport", "reassigning", "register", "site", "staffTerritory", "transfers",
  "unfinishedClosure", "unfinishedImport", "unticked", "wanted",
];

/** A name belongs to the application whose number is its first numeric part, as in `wishes.97188.from.3`. */
function cleanStorage(staying: Child[], stayingNames: string[]): void {
  for (const name of namesOf("")) {
    const parts = name.split(".");
    const number = parts[0] === "stars" ? undefined : parts.find((part) => /^\d+$/.test(part));
    const isSiblings = staying.some(({ application }) => String(application) === number);
    if (!isSiblings && !stayingNames.includes(name) && !UNRELATED.includes(parts[0])) keep(name);
  }
}

/** Whether URL is a page of one of the STAYING children. */
function isPageOf(staying: Child[], url: string): boolean {
  const number = Number(/\/(?:n|receipt|decision|check)\/(\d+)/.exec(url)?.[1]);
  return staying.some(({ application }) => application === number);
}

/** Removes the service worker's copies of all pages whose address names an application, a queue or a town. */
async function cleanPages(staying: Child[]): Promise<void> {
  for (const name of await caches.keys()) {
    const cache = await caches.open(name);
    for (const request of await cache.keys()) {
      const path = request.url.slice(location.origin.length);
      if (/\d/.test(path) && !path.startsWith("/assets/") && !isPageOf(staying, path)) await cache.delete(request);
    }
  }
}

/** Stops this browser's notifications. The request is a beacon, so a slow or missing network delays nothing. It may be
 * lost, so the browser also ends its subscription, or, if a sibling needs that, marks it for static/worker.js. */
async function cleanPush(staying: Child[]): Promise<void> {
  const tokens = await pushTokens();
  const kept = tokens.filter((saved) => staying.some(({ application }) => application === saved.application));
  const ended = tokens.filter((saved) => !kept.includes(saved));
  for (const { application, token } of ended) {
    navigator.sendBeacon?.(`/api/v1/applications/${application}/addresses/unsubscribe?token=${token}`);
    await forgetPushToken(application);
  }
  if (ended.length === 0 && staying.length > 0) return;
  for (const saved of kept) await keepPushToken({ ...saved, hadDeletion: true });
  if (kept.length === 0) await (await findSubscription())?.unsubscribe();
}

async function closeNotifications(staying: Child[]): Promise<void> {
  const shown = (await (await navigator.serviceWorker.getRegistration())?.getNotifications()) ?? [];
  for (const notification of shown) if (!isPageOf(staying, notification.data)) notification.close();
}

/** Milliseconds after which the page goes on without the browser's push service, which may wait for a network. */
const PUSH_WAIT_MAX_MS = 3000;

/** Deletes OWNER with its other numbers, which have the same code, or every child if OWNER is omitted. The caller must
 * then load a page, because this one stores and sends nothing any more. */
export async function forget(owner?: Owner): Promise<void> {
  const isOwners = (code?: string): boolean => !owner || (!!code && code === owner.code);
  const staying = allChildren().filter(({ application, code }) => application !== owner?.application && !isOwners(code));
  const stayingNames = [
    "children",
    ...unansweredApplications().flatMap(({ stored, code, drawn }) => (isOwners(code) || isOwners(drawn) ? [] : stored)),
    ...staying.flatMap(({ seen }) => (seen ? starsName(seen) : [])),
    ...staying.flatMap(({ seen }) => (seen && destinationOf(seen) ? kindergartensCopyName(seen.territory) : [])),
    ...(staying.length > 0 ? ["languages", "town", "seen.config"] : []),
  ];
  countDeletion();
  keep("children", staying);
  cleanStorage(staying, stayingNames);
  // A sibling's unsent request for both twins contains the code too.
  for (const [name, written] of storedWrites()) {
    const { twins } = (written.body ?? {}) as { twins?: Schemas["NamedTwin"][] };
    if (twins?.some(({ code }) => isOwners(code))) cancel(name, written);
  }
  forgetTyped();
  // A browser without a service worker refuses these calls, and has stored nothing there.
  const pushing = Promise.allSettled([cleanPush(staying), closeNotifications(staying)]);
  await cleanPages(staying).catch(() => {});
  await Promise.race([pushing, new Promise((resolve) => setTimeout(resolve, PUSH_WAIT_MAX_MS))]);
}
