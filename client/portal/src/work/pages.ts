// SPDX-License-Identifier: Apache-2.0
/** Reads the pages of the clerks' work list. */
import { useEffect, useState } from "preact/hooks";

import { ask, type Problem } from "../data/ask";
import type { Schemas } from "../data/schemas";
import type { Session } from "../staff/session";

export type WorkItem = Schemas["WorkItem"];
export type WorkPage = Schemas["Unreached"];
export type LedgerPage = Schemas["WorkList"];

/** It has neither member while the pages are being read. */
export interface Read<T> {
  pages?: T[];
  problem?: Problem;
}

type Paged = Pick<WorkPage, "next">;

export async function readAll<T extends Paged>(path: string, { authorize }: Session): Promise<T[]> {
  const pages: T[] = [];
  for (let cursor: number | null = 0; cursor !== null; cursor = pages[pages.length - 1].next) {
    pages.push(await ask<T>(`${path}?cursor=${cursor}`, { authorize }));
  }
  return pages;
}

/** Reads all pages of PATH, and again whenever ROUND changes. If one page fails, there is no value at all. */
export function usePages<T extends Paged = WorkPage>(path: string, session: Session, round: number): Read<T> {
  const [read, setRead] = useState<Read<T>>({});
  useEffect(() => {
    let isCurrent = true;
    setRead({});
    readAll<T>(path, session).then(
      (pages) => isCurrent && setRead({ pages }),
      (problem: Problem) => isCurrent && setRead({ problem }),
    );
    return () => void (isCurrent = false);
  }, [path, round]);
  return read;
}

/** Returns the items of PAGES that have one of REASONS, those with the nearest last day first. */
export function itemsOf(pages: WorkPage[], reasons: WorkItem["reason"][]): WorkItem[] {
  const keyOf = ({ last_day }: WorkItem): string => last_day ?? "9999";
  const items = pages.flatMap(({ applications }) => applications).filter(({ reason }) => reasons.includes(reason));
  return items.sort((a, b) => keyOf(a).localeCompare(keyOf(b)) || a.application - b.application);
}
