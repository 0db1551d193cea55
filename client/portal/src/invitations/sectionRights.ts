// SPDX-License-Identifier: Apache-2.0
/** A head's key has one actor for each section of its kindergarten. These functions grant and revoke them together.
 *
 * Each actor is a separate entry, so every function reads what is left to do, and can be repeated after any failure.
 * The sections are those that the gateway reports, and it counts only what an administrator wrote. */
import { network } from "words";

import { ask, Problem } from "../data/ask";
import { type Device, type DevicePage, devicesPath } from "../devices/answers";
import type { Author } from "../kindergartens/create";
import { actorRequest } from "../record/actorRequest";
import type { Actor } from "../staff/answers";
import { readBack, write } from "../staff/session";

/** The gateway's largest page. A kindergarten has fewer devices. */
const DEVICES_MAX = 1000;

/** One key at one kindergarten, which any of its sections can name. */
export type Head = Pick<Device, "key_hash" | "kindergarten">;

const pathOf = ({ key_hash, kindergarten }: Partial<Head>): string =>
  devicesPath({ key_hash, kindergarten, merge_sections: true, limit: DEVICES_MAX });

const readHeads = ({ session }: Author, heads: Partial<Head>): Promise<DevicePage> => readBack(session, pathOf(heads));

export const actorsOf = (device: Device): Actor[] => device.section_actors ?? [device];

function revoke({ session, actor }: Author, { number, territory, key_hash }: Actor): Promise<unknown> {
  return write(session, actor, "actors", { type: "actor", number, role: "none", territory, kindergarten: 0, key_hash });
}

/** Returns false if the number was taken, or if the gateway has seen a removal or the same grant meanwhile. */
async function grant({ session, actor }: Author, { territory, key_hash }: Device, kindergarten: number, number: number): Promise<boolean> {
  const command = { type: "actor", number, role: "kindergarten", territory, kindergarten, key_hash } as const;
  try {
    await write(session, actor, "actors", command, { adds_section: true }, actorRequest(number));
    return true;
  } catch (problem) {
    if (problem instanceof Problem && ["conflict", "changed"].includes(problem.type)) return false;
    throw problem;
  }
}

/** Grants the sections that HEAD lacks, or those of them that are in ONLY. Returns false if the key is not a head
 * there or is being removed, and it then gains nothing. Throws: a Problem. */
export async function completeHead(author: Author, head: Head, only?: number[]): Promise<boolean> {
  let page = await readHeads(author, head);
  for (;;) {
    const { actors, next_number, index } = page;
    const device: Device | undefined = actors[0];
    if (!device || device.is_being_removed) return false;
    const section = device.missing_sections?.find((number) => only?.includes(number) ?? true);
    if (section === undefined) return true;

    const isGranted = await grant(author, device, section, next_number);
    page = await readHeads(author, head);
    if (page.index === index) throw new Problem("busy", network.busy, 503); // The gateway is behind.
    // The gateway cannot see a removal that is written at the same moment.
    const present = page.actors.flatMap(actorsOf).map(({ number }) => number);
    if (isGranted && !actorsOf(device).every(({ number }) => present.includes(number))) {
      await revoke(author, { ...device, number: next_number });
      return false;
    }
  }
}

/** Gives every key that is a head of the kindergarten HEAD_OF its missing actors for SECTIONS, whose details must
 * already name their parent. It skips a key whose removal has begun. Throws: a Problem. */
export async function grantSections(author: Author, territory: number, headOf: number, sections: number[]): Promise<void> {
  for (const device of (await readHeads(author, { kindergarten: headOf })).actors) {
    const isLacking = device.missing_sections?.some((number) => sections.includes(number));
    if (isLacking && [0, territory].includes(device.territory)) await completeHead(author, device, sections);
  }
}

/** Revokes all actors of HEAD, including any that are granted meanwhile. Throws: a Problem. */
export async function removeHead(author: Author, head: Head): Promise<void> {
  let page = await ask<DevicePage>(pathOf(head), { authorize: author.session.authorize });
  while (page.actors.length > 0) {
    for (const one of page.actors.flatMap(actorsOf)) await revoke(author, one);
    page = await readHeads(author, head);
  }
}
