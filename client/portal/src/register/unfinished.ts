// SPDX-License-Identifier: Apache-2.0
/** Finds the imports of a register that were interrupted on this device.
 *
 * The ledger cannot show the rows of a file that were never written. The device stores each child's code before the
 * first entry leaves, so the missing children are those that have a code here and no application. Children that
 * another device has imported since therefore count as done. */
import { unfinished_import as words } from "words/register";

import { ask } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { keep, recall } from "../data/store";
import { partsOf } from "../staff/bulk";
import type { Session } from "../staff/session";
import { t } from "../words/say";
import { listCoded } from "./kept";

/** The most children that one request can ask about. */
export const CHILDREN_MAX = 1000;

interface Begun {
  mark: string;
  fileName: string;
  /** Places, lists or dates follow the applications, so the import is not complete once every child has one. */
  hasMore: boolean;
}

export interface Unfinished {
  fileNames: string[];
  missingCount: number;
}

const nameOf = (territory: number): string => `register.unfinished.${territory}`;
const recallBegun = (territory: number): Begun[] => recall(nameOf(territory)) ?? [];

export function beginImport(territory: number, begun: Begun): void {
  keep(nameOf(territory), [...recallBegun(territory).filter(({ mark }) => mark !== begun.mark), begun]);
}

/** Records that the import of the file with this MARK is complete or abandoned, or without one, that all are. */
export function endImports(territory: number, mark?: string): void {
  const others = recallBegun(territory).filter((begun) => mark !== undefined && begun.mark !== mark);
  keep(nameOf(territory), others.length > 0 ? others : undefined);
}

export const hasBegunImport = (territory: number): boolean => recallBegun(territory).length > 0;

async function countMissing({ authorize }: Session, territory: number): Promise<number> {
  let count = 0;
  for (const part of partsOf(await listCoded(territory), CHILDREN_MAX)) {
    const question = { body: { child: [...new Set(part.map(({ child }) => child))] }, authorize };
    const { applications } = await ask<Schemas["KnownChildren"]>(`territories/${territory}/known`, question);
    const present = new Set(applications.map(({ child }) => child));
    count += part.filter(({ child }) => !present.has(child)).length;
  }
  return count;
}

/** Returns null if nothing is missing. Children whose entries were refused count as missing. Throws: a Problem. */
export async function findUnfinished(session: Session, territory: number): Promise<Unfinished | null> {
  const missingCount = await countMissing(session, territory);
  const open = recallBegun(territory).filter(({ hasMore }) => hasMore || missingCount > 0);
  return missingCount + open.length > 0 ? { missingCount, fileNames: open.map(({ fileName }) => fileName) } : null;
}

export function describeUnfinished({ missingCount, fileNames }: Unfinished): string {
  const what = missingCount > 0 ? t(words.children, { n: missingCount }) : words.places;
  return fileNames.length > 0 ? `${what} ${t(words.resume, { names: fileNames.join(", ") })}` : what;
}
