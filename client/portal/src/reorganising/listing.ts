// SPDX-License-Identifier: Apache-2.0
/** Reads the applications of a territory, page by page. Only its administrators may do so. */
import type { Kind } from "../data/answers";
import { ask } from "../data/ask";
import type { Schemas } from "../data/schemas";
import type { Session } from "../staff/session";

export interface QueueName {
  birth_year: number;
  kind: Kind;
}

type ListingRow = Schemas["ApplicationListing"]["applications"][number];

/** A live or attending application. */
export type Listed = Required<Omit<ListingRow, "moved_to">>;
export type Ended = Required<Pick<ListingRow, keyof QueueName | "application" | "moved_to">>;

export interface Listing<Row> extends Pick<Schemas["ApplicationListing"], "queues"> {
  applications: Row[];
}

export const queueKey = ({ birth_year, kind }: QueueName): string => `${birth_year} ${kind}`;

/** Returns ROWS by their keys, which are in the order of their first rows. */
export function groupBy<Row>(rows: Row[], keyOf: (row: Row) => string): Map<string, Row[]> {
  const groups = new Map<string, Row[]>();
  for (const row of rows) {
    const key = keyOf(row);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)!.push(row);
  }
  return groups;
}

async function readPages<Row>({ authorize }: Session, territory: number, query: string): Promise<Listing<Row>> {
  const applications: Row[] = [];
  for (let after = 0; ; ) {
    const page = await ask<Listing<Row> & Pick<Schemas["ApplicationListing"], "next">>(`territories/${territory}/applications?${query}&after=${after}`, { authorize });
    applications.push(...page.applications);
    if (page.next === null) return { queues: page.queues, applications };
    after = page.next;
  }
}

/** Returns the live and the attending applications of children born from BORN_FROM to BORN_TO. Throws: a Problem. */
export const readCurrent = (session: Session, territory: number, bornTo = 2199, bornFrom = 2000): Promise<Listing<Listed>> =>
  readPages(session, territory, `born_from=${bornFrom}&born_to=${bornTo}`);

/** Returns the applications that continue in another territory. Throws: a Problem. */
export async function readMoved(session: Session, territory: number): Promise<Ended[]> {
  const { applications } = await readPages<Ended>(session, territory, "ended=true");
  return applications.filter(({ moved_to }) => moved_to !== null);
}
