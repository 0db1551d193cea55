// SPDX-License-Identifier: Apache-2.0
/** The children that this phone keeps with their codes. */
import { useEffect, useState } from "preact/hooks";

import type { Application } from "./answers";
import { ask, type Asked, useAsk, usePolling } from "./ask";
import { readCode } from "./code";
import { isOutdated, keep, recall } from "./store";

export interface Child {
  application: number;
  /** 40 digits; empty when it was lost. */
  code: string;
  /** What the family calls it. It stays on the phone. */
  name?: string;
  /** The last answer about it. */
  seen?: Application;
}

/** The call that tells the application of a code, by its hash. */
export const FIND = "applications/find";

/** All that are kept, also those whose code was lost. */
export const allChildren = (): Child[] => recall<Child[]>("children") ?? [];

/** Those for whom the family can act. */
export const children = (): Child[] => allChildren().filter(({ code }) => code);

export const childOf = (application: number): Child | undefined =>
  children().find((child) => child.application === application);

/** Adds a child, or what is new about it. */
export function keepChild(child: Child): boolean {
  if (isOutdated()) return false; // A late answer must not bring a deleted code back.
  const all = allChildren();
  const at = all.findIndex(({ application }) => application === child.application);
  if (at < 0) all.push(child);
  else all[at] = { ...all[at], ...child, code: child.code || all[at].code };
  return keep("children", all);
}

/** Stores the latest answer about a child, unless another tab has forgotten the child. */
export function keepSeen(seen: Application) {
  const child = allChildren().find(({ application }) => application === seen.application);
  if (child) keepChild({ ...child, seen });
}

export const AGAIN_MS = 60_000;

/** Asks for a child of this phone: it is there at once as it was last seen, then as it is, and anew each minute while the
 * page is seen. When its code is not valid any more, `isRefused` is set, and the answer is the one for everybody. */
export function useChild(child: Child): Asked<Application> & { isRefused: boolean } {
  const [isRefused, refuse] = useState(false);
  const code = isRefused ? undefined : child.code;
  const asked = useAsk<Application>(`applications/${child.application}`, { code }, child.seen);
  useEffect(() => {
    if (asked.value) keepSeen(asked.value);
  }, [asked.value]);
  useEffect(() => {
    if (asked.problem?.status === 401) refuse(true);
  }, [asked.problem]);
  usePolling(asked.again, AGAIN_MS);
  return { ...asked, isRefused };
}

const IN_ADDRESS = /^#c=(.*)$/;

/** Takes the code out of an address that a receipt's QR led to (#c=…), so that nobody sees it there. When such an address
 * is opened over the page, the page begins anew.
 * Returns: whether it is none. */
export function takeCode(application: number): { isWrong: boolean } {
  addEventListener("hashchange", () => IN_ADDRESS.test(location.hash) && location.reload());
  const found = IN_ADDRESS.exec(location.hash);
  if (!found) return { isWrong: false };
  history.replaceState(null, "", location.pathname + location.search);
  const code = readCode(found[1]);
  const known = childOf(application);
  if (code && !known) keepChild({ application, code });
  if (code && known && code !== known.code) replaceCode(application, code);
  return { isWrong: code === undefined };
}

/** A code that the phone has gives way only to a valid one. */
async function replaceCode(application: number, code: string) {
  try {
    await ask(`applications/${application}`, { code });
  } catch {
    return;
  }
  keepChild({ application, code });
  location.reload();
}
