// SPDX-License-Identifier: Apache-2.0
/** Reads the pages of the clerks' work list. */
import { ask } from "../data/ask";
import type { Schemas } from "../data/schemas";
import type { Session } from "../staff/session";

export type WorkItem = Schemas["WorkItem"];
export type WorkPage = Schemas["Unreached"];
export type LedgerPage = Schemas["WorkList"];
/** Returns the name of the kindergarten in which the child of ROW has, or had, a place. */
export type NameOf = (kindergarten: number, row: Pick<WorkItem, "birth_year" | "kind">) => string;

/** Returns all pages of PATH, so that a list is never shown in part. Throws: a Problem. */
export async function readAll<T extends Pick<WorkPage, "next"> = WorkPage>(path: string, { authorize }: Session): Promise<T[]> {
  const pages: T[] = [];
  for (let cursor: number | null = 0; cursor !== null; cursor = pages[pages.length - 1].next) {
    pages.push(await ask<T>(`${path}?cursor=${cursor}`, { authorize }));
  }
  return pages;
}

/** Returns the items of PAGES that have one of REASONS, those with the nearest last day first. */
export function itemsOf(pages: WorkPage[], reasons: WorkItem["reason"][]): WorkItem[] {
  const keyOf = ({ last_day }: WorkItem): string => last_day ?? "9999";
  const items = pages.flatMap(({ applications }) => applications).filter(({ reason }) => reasons.includes(reason));
  return items.sort((a, b) => keyOf(a).localeCompare(keyOf(b)) || a.application - b.application);
}
