// SPDX-License-Identifier: Apache-2.0
/** The pages of `GET actors`, as client/gateway/openapi.json describes them. */
import type { Actor, Role } from "../staff/answers";

export interface Device extends Actor {
  /** The day on which it was allowed or removed. */
  since: string;
  last_entry: string | null;
  /** The number of other roles that the same key has, in any territory. */
  other_roles?: number;
  territory_name?: string;
  district?: string;
  region?: string;
  /** True if these names do not distinguish the territory from another one. */
  territory_ambiguous?: boolean;
}

export interface DevicePage {
  index: number;
  /** An actor number that is free for a new device. */
  next_number: number;
  /** The number of devices that have a role or, with the role `none`, of those that were removed. */
  total: number;
  /** How many of them match. */
  count: number;
  next: number | null;
  actors: Device[];
}

interface Search {
  limit: number;
  first?: number;
  text?: string;
  role?: Role;
  key_hash?: string;
}

/** The path is signed, so it must be encoded as the browser sends it. encodeURIComponent() would leave an apostrophe. */
export function devicesPath(search: Search): string {
  const fields = Object.entries(search).filter(([, value]) => value);
  return `actors?${String(new URLSearchParams(fields)).replace(/\+/g, "%20")}`;
}
