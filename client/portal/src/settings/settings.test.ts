// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { types } from "../record/fields";
import { encode } from "../record/record";
import { policyOf } from "../staff/policy";
import { DEFAULTS as usual } from "./defaults";
import { changesOf, fromTo, read, SETTINGS, wrongIn } from "./settings";

test("every setting of the schema is shown, and each once", () => {
  const { territory: _, ...settings } = types.policy.fields;
  assert.deepEqual(SETTINGS.flatMap(({ names }) => names).sort(), Object.keys(settings).sort());
});

test("a change has the record version of the settings that it changes, so that older nodes can decode it", () => {
  const author = { actor: 1, request: "01".repeat(16), signed_at: 1 };
  const versionOf = (changes: object) => encode(policyOf(1, usual, changes), author)[0];
  assert.equal(versionOf({ general: 4 }), 2);
  for (const [name, version] of Object.entries(types.policy.added)) {
    const value = typeof usual[name as keyof typeof usual] === "boolean" ? false : 1;
    assert.equal(versionOf({ [name]: value }), version, name);
  }
});

test("what is typed becomes settings, and only what differs is a change", () => {
  const wanted = read(usual, { access_days: " 5 ", by_wishes: "true", evening: "19:00", general: "3" });
  assert.deepEqual(wanted, { ...usual, access_days: 5, by_wishes: true, evening: "19:00" });
  assert.deepEqual(changesOf(usual, wanted).map(({ names }) => names[0]), ["by_wishes", "access_days", "evening"]);
  assert.deepEqual(wrongIn(wanted), {});
});

test("a change is told by both values", () => {
  const told = (typed: object) => changesOf(usual, read(usual, typed)).map((one) => fromTo(one, usual, read(usual, typed)));
  assert.deepEqual(told({ access_days: "1" }), ["Жұмыс күні:\u00a03 → 1"]);
  assert.deepEqual(told({ access_unit: "calendar" }), ["Жұмыс күні:\u00a03 → Күнтізбелік күн:\u00a03"]);
  assert.deepEqual(told({ unused_limit: "0", evening: "19:00" }), ["3 → Шектеусіз", "18:00 → 19:00"]);
});

test("what the rules refuse is told at its field", () => {
  const wrong = (typed: object) => Object.keys(wrongIn(read(usual, typed))).sort();
  for (const text of ["", "0", "256", "-1", "3.5", "many"]) assert.deepEqual(wrong({ access_days: text }), ["access_days"], text);
  assert.deepEqual(wrong({ unused_limit: "0", stop_list_days: "255" }), []);
  assert.deepEqual(wrong({ morning: "18:00" }), ["evening", "morning"]);
  assert.deepEqual(wrong({ transfers: "true" }), ["by_wishes", "transfers"]);
  assert.deepEqual(wrong({ transfers: "true", by_wishes: "true" }), []);
});
