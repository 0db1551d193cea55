// SPDX-License-Identifier: Apache-2.0
/** The pages of `GET actors`, as client/services/gateway/openapi.json describes them. */
import type { Schemas } from "../data/schemas";
import type { Role } from "../staff/answers";

export type Device = Schemas["Device"];
export type DevicePage = Required<Schemas["Actors"]>;

interface Search {
  limit: number;
  first?: number;
  text?: string;
  role?: Role;
  key_hash?: string;
  kindergarten?: number;
  merge_sections?: boolean;
}

/** The path is signed, so it must be encoded as the browser sends it. encodeURIComponent() would leave an apostrophe. */
export function devicesPath(search: Search): string {
  const fields = Object.entries(search).filter(([, value]) => value);
  return `actors?${String(new URLSearchParams(fields)).replace(/\+/g, "%20")}`;
}
