// SPDX-License-Identifier: Apache-2.0
/* Every form meets each fault of a connection in its first attempt. Each fault has a town of its own. */
import { test } from "node:test";

import { inTown } from "../story.js";
import { drive } from "./driver.js";
import { prepareTown } from "./fixtures.js";
import { FORMS } from "./routes.js";

const FAULTS = {
  async "the request is lost"(connection, expectUnknown) {
    await connection.loseRequest();
    await expectUnknown();
    await connection.answer();
  },
  async "the response is lost"(connection, expectUnknown) {
    await connection.loseResponse();
    await expectUnknown();
    await connection.answer();
  },
  async "the request hangs"(connection, expectUnknown) {
    await connection.hang();
    await connection.hang();
    await expectUnknown();
    await connection.answer();
  },
  async "the first response is late, and the repeats hang"(connection, expectUnknown) {
    const respond = await connection.delayResponse();
    await connection.hang();
    await connection.hang();
    await expectUnknown();
    await respond();
  },
  async "the request is lost, and the connection returns after its signature has expired"(connection, expectUnknown) {
    await connection.loseRequest();
    await expectUnknown();
    return (await connection.outlastSignature()) ? "expired" : connection.answer();
  },
};

async function loseReads(connection, _, expectDoneOrWaiting) {
  const respond = await connection.delayResponse();
  const reconnect = await connection.loseReads();
  await respond();
  await expectDoneOrWaiting();
  await reconnect();
}

function testForms(name, forms, faults) {
  test(name, (t) =>
    inTown("2026-11-23T10:00:00+05:00", async () => {
      await prepareTown();
      for (const form of forms) await t.test(form.name, () => drive(form, faults));
    }),
  );
}

for (const [name, faults] of Object.entries(FAULTS)) testForms(name, FORMS, faults);
testForms("the write succeeds, and the reads after it are lost", FORMS.filter((form) => form.readsBack), loseReads);
