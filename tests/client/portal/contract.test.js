// SPDX-License-Identifier: Apache-2.0
/* The mock gateway reports each difference from openapi.json. These tests need no browser. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";

import { serve } from "./server.js";
import { waiting } from "./town.js";

async function mismatchesOf(path, answer, options) {
  const server = await serve("", { [path]: answer });
  try {
    await (await fetch(`${server.url}/api/v1/${path}`, options)).json();
    return server.mismatches.join("\n");
  } finally {
    server.close();
  }
}

test("a response must have a described route, status and body", async () => {
  assert.equal(await mismatchesOf("applications/1", waiting), "");
  assert.match(await mismatchesOf("children/1", waiting), /route is not described/);
  for (const [answer, message] of [
    [{ status: 201, body: waiting }, /status is not described/],
    [{ status: 503, body: { type: "busy" } }, /required property 'title'/],
    [{ ...waiting, position: "1" }, /position must be integer/],
    [{ ...waiting, state: "flying" }, /state must be equal to one of/],
    [{ ...waiting, as_of: "today" }, /as_of must match format/],
    [{ ...waiting, iin: "1" }, /additional properties iin/],
  ]) {
    assert.match(await mismatchesOf("applications/1", answer), message);
  }
});

test("a staff token must cover the body of a POST", async () => {
  const post = (body_sha256) => {
    const authorization = `Staff e30.${Buffer.from(JSON.stringify({ body_sha256 })).toString("base64url")}.AA`;
    return mismatchesOf("pseudonyms", { child: [] }, { method: "POST", headers: { authorization }, body: '"ә"' });
  };
  const hashOf = (text) => createHash("sha256").update(text).digest("base64url");
  assert.equal(await post(hashOf('"ә"')), "");
  assert.match(await post(hashOf("{}")), /does not cover/);
  assert.match(await post(undefined), /does not cover/);
});
