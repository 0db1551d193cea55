// SPDX-License-Identifier: Apache-2.0
/* The application form and the clerk's card in a town that checks children in a population register. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { findBarriers, visit } from "./browser.js";
import { actor, found, IIN, nobody, office, work } from "./office.js";
import { created, town } from "./town.js";

const PARENT = "909999400011";
const REFUSAL = { status: 422, body: { type: "not_confirmed", status: 422, title: "We could not confirm these details." } };

/** Returns a town with the given `population_check` that answers applications with RESPONSE and keeps their bodies. */
function checking(population_check, response) {
  const bodies = [];
  const applications = ({ body }) => {
    bodies.push(JSON.parse(body));
    return response;
  };
  return { bodies, answers: town({ config: { ...town().config, population_check }, applications }) };
}

const next = (page) => page.locator("main form .filled").click();
const stored = (page) => page.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }]));

async function send(page) {
  await next(page);
  await page.locator("#kind").waitFor();
  await next(page);
  await page.check("#consent");
  await page.locator(".sending .filled").click();
}

test("the parent's number is not requested unless the register needs it", async () => {
  for (const check of [null, { parent: false }]) {
    const { answers, bodies } = checking(check, REFUSAL);
    await visit("/en/apply", answers, async (page) => {
      await page.fill("#iin", IIN);
      assert.equal(await page.locator("#parent").count(), 0);
      await send(page);
      await page.locator("[role=alert]").waitFor();
      assert.ok(!("parent_iin" in bodies[0]));
    });
  }
});

test("a refusal shows the way to the desk, and the answers can be corrected", async () => {
  const { answers, bodies } = checking({ parent: true }, REFUSAL);
  await visit("/en/apply", answers, async (page) => {
    await page.fill("#iin", IIN);
    for (const [wrong, error] of [["", "12 correct digits"], [IIN, "the child’s IIN"], ["909999400018", "12 correct digits"]]) {
      await page.fill("#parent", wrong);
      await next(page);
      await page.locator("#parent-error", { hasText: error }).waitFor();
    }
    assert.deepEqual(await findBarriers(page), []);
    await page.fill("#parent", "909999 400011");
    await send(page);

    const refusal = page.locator("[role=alert]", { hasText: REFUSAL.body.title });
    await refusal.locator('a[href^="tel:"]').waitFor();
    assert.match(await refusal.innerText(), /Бейбітшілік.*09:00–18:30/s);
    assert.equal(bodies[0].parent_iin, PARENT);
    assert.match(await page.locator(".answers").innerText(), /909999 400011/);
    assert.deepEqual(await findBarriers(page), []);
  });
});

test("the phone forgets the parent's number with the child's", async () => {
  const { answers } = checking({ parent: true }, created());
  await visit("/en/apply", answers, async (page) => {
    await page.fill("#iin", IIN);
    await page.fill("#parent", PARENT);
    assert.match(await stored(page), new RegExp(PARENT));
    await send(page);
    await page.waitForURL(/receipt/);
    assert.doesNotMatch(await stored(page), new RegExp(`${PARENT}|${IIN}`));
  });
});

test("the clerk's card says whether the child was checked", async () => {
  const answers = office([actor("clerk")]);
  const texts = { checked: /original details were confirmed/, unchecked: /Unchecked/, staff: /Staff entered/, unknown: /could not be read/ };
  await work("/en/staff/desk", answers, async (page) => {
    for (const population of [undefined, ...Object.keys(texts)]) {
      answers["applications/search"] = { child: "00".repeat(16), applications: [{ ...found, family: { ...nobody, population } }] };
      await page.reload();
      await page.locator("main form input").first().fill(IIN);
      await page.keyboard.press("Enter");
      const facts = await page.locator(".facts").first().innerText();
      if (population) assert.match(facts, texts[population]);
      else assert.doesNotMatch(facts, /Population/);
    }
  });
});
