// SPDX-License-Identifier: Apache-2.0
/** Compares the capacity of a kindergarten's groups with the places that are taken or already reported. */
import type { Group, Kind } from "../data/answers";
import type { OwnKindergarten } from "../staff/answers";

type Places = Pick<OwnKindergarten, "places" | "referred" | "attending" | "arriving">;

/** Returns how many more places fit into the GROUPS for YEAR and KIND, or undefined if their capacity is unknown. Groups
 * without a year take the children for whom the groups of their own year have no room. */
export function roomFor(year: number, kind: Kind, groups: Group[], { places, referred, attending = [], arriving = [] }: Places): number | undefined {
  const ofKind = groups.filter((group) => (group.kind ?? "ordinary") === kind);
  const fitting = ofKind.filter((group) => (group.birth_year ?? year) === year);
  if (fitting.length === 0 || fitting.some(({ capacity }) => !capacity)) return undefined;

  const room = new Map<number | undefined, number>();
  const add = (birthYear: number | undefined, count: number) => room.set(birthYear, (room.get(birthYear) ?? 0) + count);
  for (const group of ofKind) add(group.birth_year, group.capacity ?? Infinity);
  for (const taken of [...attending.filter(({ leaving }) => !leaving), ...arriving, ...referred, ...places]) {
    if (taken.kind === kind) add(taken.birth_year, "free" in taken ? -taken.free : -1);
  }
  const overflow = [...room.values()].reduce((sum, left) => sum + Math.max(-left, 0), 0);
  return Math.max(room.get(year) ?? 0, 0) + Math.max((room.get(undefined) ?? 0) - overflow, 0);
}
