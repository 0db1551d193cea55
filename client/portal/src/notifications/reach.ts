// SPDX-License-Identifier: Apache-2.0
/** Decides whether the portal may promise a family that it will be notified. */
import type { Address, Addresses } from "../data/answers";

/** Returns whether the address is confirmed and has no notification that was given up or is still being retried. */
export const isWorking = ({ confirmed, outcome }: Address): boolean => confirmed && outcome !== "failed" && outcome !== "trying";

/** Marks the addresses whose next notification must fail: their channel is off, or their digest is REVOKED. */
export function markUnreachable(answer: Addresses, revoked?: string | null): Addresses {
  const isUnreachable = ({ way, digest }: Address) => !answer.ways.includes(way) || (!!revoked && digest === revoked);
  const mark = (address: Address): Address => (isUnreachable(address) ? { ...address, outcome: "failed", notification: null } : address);
  return { ...answer, addresses: answer.addresses.map(mark) };
}
