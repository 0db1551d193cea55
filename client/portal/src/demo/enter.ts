// SPDX-License-Identifier: Apache-2.0
/** Gives this browser a staff role without an administrator, which only a gateway with --demo allows. */
import { staff } from "words/staff";

import { toBase64 } from "../bytes";
import { Problem } from "../data/ask";
import { post } from "../data/write";
import type { Actor, Role } from "../staff/answers";
import { ensureKey } from "../staff/key";

export async function enterAs(role: Role, scope?: { territory: number; kindergarten?: number }): Promise<Actor> {
  const { spki } = await ensureKey().catch(() => Promise.reject(new Problem("no_key", staff.no_storage)));
  return post<Actor>("demo/staff", { body: { key: toBase64(spki), role, ...scope } });
}
