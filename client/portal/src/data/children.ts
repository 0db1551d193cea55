// SPDX-License-Identifier: Apache-2.0
/** The children that this phone keeps with their codes. */
import type { Application } from "./answers";
import { ask } from "./ask";
import { readCode } from "./code";
import { isOutdated, keep, recall } from "./store";

export interface Child {
  application: number;
  /** 40 digits; empty when it was lost. */
  code: string;
  /** What the family calls it. It stays on the phone. */
  name?: string;
  /** Its newest state. Only seen.ts changes it. */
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
