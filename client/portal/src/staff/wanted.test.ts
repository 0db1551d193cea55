// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { linkOf, readLink } from "./wanted";

test("a link says what it was made of, and nothing else is a link", () => {
  const wanted = { key_hash: "7c".repeat(32), role: "kindergarten", territory: 1, kindergarten: 12 } as const;
  assert.deepEqual(readLink(linkOf(wanted)), wanted);
  for (const wrong of ["", "#", linkOf(wanted) + "0x", linkOf(wanted).replace("7c", "7C"), linkOf(wanted).replace("kin", "kid")])
    assert.equal(readLink(wrong), undefined, wrong);
});

test("an auditor can ask only for all territories", () => {
  const wanted = { key_hash: "7c".repeat(32), role: "auditor", territory: 0, kindergarten: 0 } as const;
  assert.deepEqual(readLink(linkOf(wanted)), wanted);
  assert.equal(readLink(linkOf({ ...wanted, territory: 10 })), undefined);
});
