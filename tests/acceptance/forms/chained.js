// SPDX-License-Identifier: Apache-2.0
/* Every form that is not slow sends one write through all faults of a connection in a row. */
import { before, describe, test } from "node:test";

import { drive } from "./driver.js";
import { prepareTown } from "./fixtures.js";
import { FORMS } from "./routes.js";

async function allFaults(connection, expectUnknown) {
  await connection.overload();
  await expectUnknown();
  await connection.loseRequest();
  await connection.hang();
  await connection.loseResponse();
  await expectUnknown();
  await connection.outlastSignature();
  const respond = await connection.delayResponse();
  await connection.hang();
  await expectUnknown();
  await respond();
}

describe("a page says truthfully what became of a write", () => {
  before(prepareTown);
  for (const form of FORMS.filter(({ isSlow }) => !isSlow)) test(form.name, () => drive(form, allFaults));
});
