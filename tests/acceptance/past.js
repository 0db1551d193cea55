// SPDX-License-Identifier: Apache-2.0
/* Why a number changed, and how many places were given, by ledgers that were brought in (tests/statemachine/rules/model/stories.py). */
import assert from "node:assert/strict";
import { test } from "node:test";

import { LANGUAGES } from "../client/portal/matrix.js";
import { ask, fill, goTo, inTown, onPhone, reloadUntil, settle, town, WORDS } from "./story.js";

/** After so long at the latest a page asks that is told nothing by itself. */
const POLL_MS = 20_000;

const applications = async () => (await town.entries(1)).filter(({ type }) => type === "application").map(({ index }) => index);

/** A text with no other spaces than single ones. */
const plain = (text) => text.replace(/\s+/g, " ");

/** What each move says. */
const linesOf = async (page) => (await page.locator(".moves li").allInnerTexts()).map(plain);

/** Opens the page of a number, with all moves. */
async function openAll(page, language, application) {
  await goTo(page, `/${language}/n/${application}#why`);
  await page.locator(".moves li").first().waitFor();
  // The last click asks for the older moves. The button stays until they are there, and there may be none.
  const more = page.getByRole("button", { name: WORDS[language].button.more, exact: true });
  while (await more.isVisible()) {
    await more.click();
    await settle(page);
  }
}

test("the worked example of the rules is told: from 4 back to 7, and why", () =>
  inTown("worked_example", async () => {
    const [, , , , , , g] = await applications();
    await onPhone(async (page) => {
      await openAll(page, "en", g);
      const { position, note } = WORDS.en;
      const [line] = await linesOf(page);
      for (const sentence of [fill(position.back, { n: 3 }), "1 family did not choose in time", note.between]) {
        assert.ok(line.includes(plain(sentence)), `${line}: ${sentence}`);
      }
      const drawn = await page.locator(".stairs text").allTextContents();
      assert.deepEqual([drawn.includes("4"), drawn.at(-1)], [true, "7"]);
    });
  }));

test("a page goes on when the gateway was killed", () =>
  inTown("worked_example", async () => {
    const all = await applications();
    await onPhone(async (page) => {
      await goTo(page, `/kk/n/${all[6]}`);
      await page.locator(".number", { hasText: "7" }).waitFor();
      await town.kill_gateway();
      await page.getByText(WORDS.kk.position.saved.split(" {")[0]).waitFor();
      await town.start_gateway();
      await town.kezek("withdraw", all[0]);
      await page.locator(".number", { hasText: "6" }).waitFor();
    }, { serviceWorkers: "allow" });
  }));

test("each cause has its sentence in each language, and the moves add up", () =>
  inTown("every_cause", async () => {
    const told = new Map(); // The causes that an application's page tells.
    for (const application of await applications()) {
      const { days } = (await ask(`applications/${application}/changes?from=all&causes=2`)).body;
      for (const { date, before, after, moves } of days) {
        if (before > 0 && after > 0 && moves.every(({ before, after }) => before > 0 && after > 0)) {
          assert.equal(moves.reduce((sum, { by }) => sum + by, 0), after - before, `${application}, ${date}`);
        }
      }
      told.set(application, new Set(days.flatMap(({ moves }) => moves.map(({ cause }) => cause))));
    }
    const isPrivate = (cause) => /^own_(resting|extended|last_day_moved|\w+_twin|wish\w+|new_code)$/.test(cause);
    // This ledger ends at version 4 of the rules. tests/client/gateway/test_transfer_history.py has the later causes,
    // register.js has an import, and test_section_notifications.py a reassignment.
    const isLater = (cause) => /^(own_)?(attended|rest_over|postponed|start_date_set|identified|place_recorded|left|enrolled_elsewhere|transfer_\w+|renewed|lapse_undone\w*|\w+_cancelled|outage|code_voided|imported|moved_in|reassigned)$/.test(cause);
    const missing = new Set(Object.keys(WORDS.kk.cause).filter((cause) => !isPrivate(cause) && !isLater(cause)));
    await onPhone(async (page) => {
      while (missing.size > 0) {
        const news = (application) => [...told.get(application)].filter((cause) => missing.has(cause));
        const best = [...told.keys()].reduce((a, b) => (news(b).length > news(a).length ? b : a));
        const causes = news(best);
        assert.ok(causes.length > 0, `nobody is told: ${[...missing]}`);
        for (const language of LANGUAGES) {
          const words = WORDS[language];
          await openAll(page, language, best);
          const text = (await linesOf(page)).join("\n");
          assert.doesNotMatch(text, /[{}]|undefined|NaN/);
          for (const cause of causes) {
            const subject = { own_redated: "date", own_reclassified: "category" }[cause];
            const directed = subject && ["up", "down"].map((direction) => words.standing[`${subject}_${direction}`]);
            const isShown = (sentence) => sentence.split(/{\w+}|\[.*?]/).every((part) => text.includes(plain(part).trim()));
            const sentences = directed ?? [words.moved[cause] ?? words.cause[cause]];
            assert.ok(sentences.some(isShown), `${language} ${cause}: ${text}`);
          }
        }
        for (const cause of causes) missing.delete(cause);
      }
    });
  }));

test("a family sees the children ahead in its category and the places of each past month", () =>
  inTown("year_of_places", async () => {
    const all = await applications();
    await onPhone(async (page) => {
      await goTo(page, `/kk/n/${all.at(-2)}#why`);
      const { wait } = WORDS.kk;
      const category = WORDS.kk.category.general;
      await reloadUntil(page.locator(".wait tr").nth(11));
      await page.locator(".wait p", { hasText: fill(wait.ahead, { n: 30, category }) }).waitFor();
      const places = (await page.locator(".wait th + td").allInnerTexts()).map(Number);
      assert.deepEqual(places, [8, 12, 20, 31, 31, 31, 20, 10, 8, 8, 8, 9]);
      await goTo(page, `/kk/n/${all.at(-1)}#why`);
      await page.locator(".wait p", { hasText: fill(wait.first, { category }) }).waitFor();
    });
  }));

test("numbers and names are written and sorted as in Kazakh, and late listeners see changes too", () =>
  inTown("open_places", async () => {
    const all = await applications();
    for (const [number, name] of ["Бота", "Әлем", "Алтын"].entries()) {
      await town.write("kindergarten", "set", number + 1, "--territory", 1, "--name", name, "--open", "true");
    }
    await town.fill_listeners();
    await onPhone(async (page) => {
      await goTo(page, "/kk/town/1");
      await reloadUntil(page.getByText("Бота"));
      const names = (await page.innerText("main")).match(/Бота|Әлем|Алтын/g);
      assert.deepEqual(names, ["Алтын", "Әлем", "Бота"]);

      await page.clock.install();
      await goTo(page, `/kk/n/${all[1233]}`);
      assert.equal(await page.innerText(".number"), "1\u00a0234");
      await town.kezek("withdraw", all[0]);
      await page.clock.runFor(POLL_MS);
      await page.locator(".number", { hasText: "1\u00a0233" }).waitFor();
    });
  }));
