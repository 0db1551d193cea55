// SPDX-License-Identifier: Apache-2.0
/* The list of all forms, and the test that it covers every route that writes. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { ADMINISTRATION_FORMS } from "./administration.js";
import { DESK_FORMS } from "./desk.js";
import { FAMILY_FORMS } from "./families.js";

const STAFF_FORMS = [...DESK_FORMS, ...ADMINISTRATION_FORMS];
export const FORMS = [...FAMILY_FORMS, ...STAFF_FORMS];

/** These only read. They use POST to keep their question out of the URL. */
const READS = [
  "applications/find",
  "applications/search",
  "applications/{n}/compare",
  "applications/{n}/outlook",
  "invitations/open",
  "kindergartens/{k}/search",
  "pseudonyms",
  "territories/{t}/known",
  "territories/{t}/trial",
];

const WITHOUT_FORM = {
  "applications/{n}/addresses/renew": "The browser repairs its push subscription by itself, and shows no outcome.",
  "demo/clock": "Only a demonstration has it.",
  "demo/staff": "Only a demonstration has it.",
};

const { paths } = JSON.parse(readFileSync(new URL("../../../client/services/gateway/openapi.json", import.meta.url)));
const OPERATIONS = new Map(
  Object.entries(paths).flatMap(([path, { post }]) => (post ? [[path.replace("/api/v1/", ""), post]] : [])),
);

const allows = ({ security = [] }, scheme) => security.some((schemes) => scheme in schemes);
const takesRecord = ({ requestBody }) => JSON.stringify(requestBody ?? {}).includes("schemas/Signed");
const takesKey = ({ parameters = [] }) => parameters.some(({ $ref }) => $ref?.endsWith("/key"));

test("every route that writes has a form for each kind of user, or a reason why it has none", () => {
  const missing = [];
  for (const [route, operation] of OPERATIONS) {
    if (READS.includes(route) || route in WITHOUT_FORM) continue;
    const isForStaff = allows(operation, "staff") || takesRecord(operation);
    const isIn = (forms) => forms.some((form) => form.route === route);
    if (isForStaff && !isIn(STAFF_FORMS)) missing.push(`${route} for staff`);
    if ((allows(operation, "receipt") || !isForStaff) && !isIn(FAMILY_FORMS)) missing.push(`${route} for families`);
  }
  assert.deepEqual(missing, []);
});

test("every listed route exists, and one that only reads takes neither a request id nor a signed record", () => {
  for (const route of [...READS, ...Object.keys(WITHOUT_FORM), ...FORMS.map((form) => form.route)]) {
    assert.ok(OPERATIONS.has(route), route);
  }
  for (const route of READS) assert.ok(!takesKey(OPERATIONS.get(route)) && !takesRecord(OPERATIONS.get(route)), route);
});
