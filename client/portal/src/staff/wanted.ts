// SPDX-License-Identifier: Apache-2.0
/** What a device asks to be allowed, as the fragment of the link that goes to the administrator. */
import type { Role } from "./answers";

export interface Wanted {
  key_hash: string;
  role: Role;
  territory: number;
  kindergarten: number;
}

const ROLES: readonly string[] = ["kindergarten", "clerk", "administrator", "auditor"];

export const linkOf = ({ key_hash, role, territory, kindergarten }: Wanted) =>
  `#${key_hash}-${role}-${territory}-${kindergarten}`;

/** Returns: nothing if the address has no such fragment. */
export function readLink(fragment: string): Wanted | undefined {
  const [, key_hash, role, territory, kindergarten] = /^#([0-9a-f]{64})-(\w+)-(\d{1,10})-(\d{1,10})$/.exec(fragment) ?? [];
  if (!ROLES.includes(role)) return undefined;
  if (role === "auditor" && !fragment.endsWith("-0-0")) return undefined; // The ledger cannot be read in part.
  return { key_hash, role: role as Role, territory: Number(territory), kindergarten: Number(kindergarten) };
}
