// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { fullName } from "./territories";

test("a city's full name has its name once, and a village keeps the district that is named like it", () => {
  assert.equal(fullName("Текели", { district: "город Текели", region: "область Жетісу" }), "Текели, область Жетісу");
  assert.equal(fullName("Текелі", { district: "Текелі қаласы", region: "Жетісу облысы" }), "Текелі, Жетісу облысы");
  assert.equal(fullName("Астана", { district: "г.Астана", region: "Астана" }), "Астана");
  assert.equal(fullName("Рудничный", { district: "город Текели" }), "Рудничный, город Текели");
  assert.equal(fullName("Абай", { district: "Абай ауданы" }), "Абай, Абай ауданы");
});
