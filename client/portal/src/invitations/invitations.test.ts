// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";

import type { Invitation, InvitedDevice, Row } from "./answers";
import { linkOf, makeSecret, readSecret } from "./link";
import { isApproved, isDoubtful, needsLink, stageOf, type UsedRow } from "./rows";

const rowOf = (devices: number, state?: Invitation["state"], device: InvitedDevice | null = null): Row => ({
  kindergarten: 1,
  name: "",
  devices,
  invitation: state ? { state, version: "", last_day: "", device } : null,
});

test("a link carries its secret in the fragment, also with a message's punctuation", async () => {
  const { secret, hash } = await makeSecret();
  const link = new URL(linkOf("https://kezek.example", secret));
  assert.equal(hash, createHash("sha256").update(Buffer.from(secret, "hex")).digest("hex"));
  assert.equal(link.pathname + link.search, "/kk/staff/join");
  assert.deepEqual([link.hash, `${link.hash}).`, link.hash.slice(0, -1), `${link.hash}0`].map(readSecret), [secret, secret, undefined, undefined]);
});

test("only a kindergarten without a device and without a pending invitation needs a link", () => {
  const rows = [rowOf(0), rowOf(0, "expired"), rowOf(0, "valid"), rowOf(0, "waiting"), rowOf(1), rowOf(1, "expired"), rowOf(1, "valid")];
  assert.deepEqual(rows.map(stageOf), ["none", "expired", "invited", "waiting", "registered", "registered", "invited"]);
  assert.deepEqual(rows.filter(needsLink), rows.slice(0, 2));
});

test("each warning makes a device doubtful", () => {
  const plain = { key_hash: "", used_at: "", tried_again_at: null, other_links: 0, other_roles: 0, was_removed: false };
  const changes = [{}, { tried_again_at: "2026-11-24T10:00:00+05:00" }, { other_links: 1 }, { other_roles: 1 }, { was_removed: true }];
  assert.deepEqual(changes.map((change) => isDoubtful(rowOf(0, "waiting", { ...plain, ...change }) as UsedRow)), [false, true, true, true, true]);
});

test("an approval is complete only if its own device has all sections", () => {
  const row = rowOf(2, "approved", { key_hash: "a", used_at: "", tried_again_at: null, other_links: 0, other_roles: 0, was_removed: false });
  assert.deepEqual(["a", "b"].map((key_hash) => isApproved({ ...row, incomplete: [{ key_hash, is_being_removed: false }] })), [false, true]);
});
