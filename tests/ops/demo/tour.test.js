// SPDX-License-Identifier: Apache-2.0
/* Follows the demonstration as three newcomers do. They know only what the terminal and their screens show.
 *
 *   KEZEK_BUILD=DIRECTORY KEZEK_DEMONSTRATION=SCRIPT [KEZEK_PICTURES=DIRECTORY] node --test tour.test.js
 *
 * The tests are the steps of one story, because all visitors share the clock. KEZEK_LANGUAGES reorders the languages. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";

import { findBarriers, launchBrowser, openPhone, settle } from "../../client/portal/chromium.js";

const { KEZEK_BUILD, KEZEK_DEMONSTRATION, KEZEK_PICTURES, KEZEK_LANGUAGES = "en,ru,kk" } = process.env;
const LINK = /http:\S+#c=\d+/;
const IDENTITY = /\b\d{12}\b/;

const directory = mkdtempSync(join(tmpdir(), "kezek-tour-"));
let demonstration;
let terminal = "";
let browser;
/** The first keeps the child of the printed link. The others apply in the village and in the city. */
let guest, villager, citizen;

/** Waits until the terminal shows PATTERN, and returns the match. */
async function readTerminal(pattern) {
  while (!pattern.test(terminal)) {
    assert.ok(!demonstration.stdout.readableEnded, `The demonstration has exited:\n${terminal}`);
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  return pattern.exec(terminal);
}

function wordsOf(language) {
  const read = (folder) => readFileSync(new URL(`../../../client/common/i18n/${folder}/${language}.json`, import.meta.url));
  return Object.assign({}, ...["audit_page", ".", "addresses", "demo", "families", "staff"].map(read).map(JSON.parse));
}

/** Matches a sentence of the catalogue with any values. */
const anyOf = (sentence) => new RegExp(sentence.replace(/[.?()+]/g, "\\$&").replace(/{\w+}/g, ".+").replace(/\s/g, "\\s"));

class Visitor {
  pictureCount = 0;

  static async arrive(name, language) {
    const page = await openPhone(browser, { serviceWorkers: "allow" });
    const visitor = Object.assign(new Visitor(), { name, language, page, words: wordsOf(language) });
    await page.goto(LINK.exec(terminal)[0]);
    await settle(page);
    if (language !== "en") await page.click(`.languages [lang=${language}]`);
    await visitor.follow("waiting");
    return visitor;
  }

  async photograph(step) {
    if (!KEZEK_PICTURES) return;
    await settle(this.page);
    const number = String(++this.pictureCount).padStart(2, "0");
    await this.page.screenshot({ path: join(KEZEK_PICTURES, `${this.language}-${this.name}-${number}-${step}.png`) });
  }

  /** Waits for TARGET, which the visitor must see without scrolling. Returns its text. */
  async see(target, step) {
    await target.waitFor();
    await settle(this.page);
    await this.photograph(step);
    const { y, height } = await target.boundingBox();
    assert.ok(y >= -1 && y + height <= this.page.viewportSize().height + 1, `${step} is off the screen, at ${y}`);
    return target.innerText();
  }

  /** Waits until the banner gives this STEP of the guide, and returns its text. */
  follow(step) {
    return this.see(this.page.locator(".demo p", { hasText: anyOf(this.words.guide[step]) }), step);
  }

  press(label, within = "body") {
    return this.page.locator(within).locator("button:visible, a:visible", { hasText: anyOf(label) }).first().click();
  }

  /** Applies in the town with this ordinal. Returns the identity number that the screen offered. */
  async apply(town, year) {
    const { page, words } = this;
    await this.press(words.guide.apply, ".demo");
    await this.follow("form");
    await page.locator("#town label").nth(town).click();
    await this.press(words.button.continue);
    const [iin] = IDENTITY.exec(await this.follow("sample"));
    await page.fill("#iin", iin);
    if (year) {
      await page.locator("#year label", { hasText: year }).click();
      await page.click("#sure label");
    }
    await this.press(words.button.continue);
    await page.locator("#kind").waitFor();
    await this.press(words.button.continue);
    await page.check("#consent");
    await this.press(words.button.send, ".sending");
    this.application = await page.innerText(".slip .application");
    await this.follow(year ? "long_queue" : "waiting");
    return iin;
  }

  async choose() {
    await this.follow("called");
    await this.press(this.words.guide.choose, ".demo");
    const places = this.page.getByRole("button", { name: this.words.button.choose });
    await places.first().waitFor();
    await this.photograph("places");
    await places.last().click(); // The first kindergarten is every head's default.
    await this.photograph("confirmation");
    await this.press(this.words.button.choose, ".notice");
  }

  /** Enrols the application that the banner names, with the number that it shows. */
  async enrol({ isTyped }) {
    const { page, words } = this;
    const [application] = /\d+/.exec(await this.follow("enrol"));
    await this.press(words.guide.fill, ".demo");
    await page.getByText(words.kindergarten.found).waitFor();
    const row = page.locator(".coming .screen li", { has: page.getByText(application, { exact: true }) });
    await row.getByRole("button", { name: words.kindergarten.enrol }).click();
    const [iin] = IDENTITY.exec(await this.follow("identity"));
    await (isTyped ? page.fill("#iin", iin) : this.press(words.guide.fill, ".demo"));
    await this.press(words.kindergarten.enrol, "form.opened");
    await page.getByText(anyOf(words.kindergarten.enrolled)).waitFor();
    return this.follow("enrolled");
  }
}

before(async () => {
  const options = ["--build", KEZEK_BUILD, "--directory", "demo"];
  demonstration = spawn("python3", [KEZEK_DEMONSTRATION, ...options], { cwd: directory, stdio: ["ignore", "pipe", "inherit"] });
  demonstration.stdout.setEncoding("utf8").on("data", (text) => (terminal += text));
  browser = await launchBrowser();
  await readTerminal(/Ctrl-C/);
  const languages = KEZEK_LANGUAGES.split(",");
  [guest, villager, citizen] = await Promise.all(["guest", "villager", "citizen"].map((name, i) => Visitor.arrive(name, languages[i])));
});

after(async () => {
  await browser?.close();
  if (demonstration.kill()) await once(demonstration, "exit");
  rmSync(directory, { recursive: true });
});

test("the link of a text message is in the terminal, where the banner says that it is", async () => {
  const { page, words } = guest;
  assert.deepEqual(await findBarriers(page), []);
  await page.locator('a[href="#telling"]').first().click();
  await page.fill("#contact-phone", /\+\d+/.exec(await guest.follow("messages"))[0]);
  await page.check("#contact-program");
  await guest.press(words.contact.save);
  await page.goto((await readTerminal(/(http:\S+#confirm=\w+)\n/))[1]);
  await guest.press(words.telling.confirm);
  await guest.see(page.getByText(words.telling.confirmed), "confirmed");
  await guest.follow("waiting");
});

test("the form offers a new identity number each time, and the banner leads out of a long queue", async () => {
  await villager.apply(0);
  const first = await citizen.apply(1, "2018");
  assert.notEqual(await citizen.apply(1), first);
  const { page, words } = citizen;
  await citizen.press(words.receipt.to_wishes);
  await page.locator("#wishes button.way").nth(7).click();
  await citizen.press(words.wishes.review);
  await citizen.press(words.wishes.send);
  await page.getByText(words.wishes.sent).first().waitFor();
});

test("two presses of the clock bring every visitor's turn", async () => {
  const { page, words } = citizen;
  await citizen.press(words.demo.evening);
  await citizen.see(page.locator(".demo b"), "moving");
  await citizen.press(words.demo.morning);
  await page.getByRole("button", { name: words.demo.evening }).waitFor();
  await Promise.all([guest.choose(), villager.choose()]);
  await Promise.all([guest, villager, citizen].map((visitor) => visitor.follow("referred")));
});

test("the banner opens the referral's kindergarten, which enrols the child with the number on the screen", async () => {
  for (const visitor of [guest, citizen]) {
    await visitor.press(visitor.words.guide.as_head, ".demo");
    const text = await visitor.enrol({ isTyped: visitor === guest });
    assert.ok(text.includes(/\S+\.html/.exec(terminal)[0]), text);
  }
});

test("the staff page begins with the roles, and its kindergarten is that of the referral, also when pressed twice", async () => {
  const { page, words } = villager;
  const button = page.getByRole("button", { name: words.staff.as_kindergarten });
  const link = page.locator(".ways a", { hasText: words.staff.to_kindergarten });
  await villager.press(words.frame.staff, ".foot");
  await villager.see(button, "roles");
  for (const step of ["menu", "menu-again"]) {
    await Promise.all([page.waitForResponse("**/demo/staff"), button.click()]);
    await villager.see(link, step);
  }
  await link.click();
  await villager.enrol({ isTyped: false });
});

test("the audit page then has the terminal's headline, and the favour as its only finding", async () => {
  const path = join(directory, /\S+\.html/.exec(terminal)[0]);
  const files = readdirSync(dirname(path)).map((name) => join(dirname(path), name)).filter((file) => file !== path);
  const { page } = guest;
  await page.goto(pathToFileURL(path).href);
  await page.setInputFiles("input[type=file]", files);
  await page.click("button.filled");
  await page.locator(".questions h2").waitFor();
  await page.click(".switch [lang=en]");
  const headline = (await page.innerText(".questions h2")).replace(/\s/g, " ").replace(/ of [\d,]+/, "");
  assert.equal(headline, "1 place needs an explanation");
  assert.ok(terminal.replace(/\s+/g, " ").includes(headline), terminal);
  await page.locator(".signs", { hasText: "It was undone afterwards." }).waitFor();
  assert.equal(await page.locator("h1 .whole").innerText(), "2021-06-16");
  for (const language of ["ru", "kk"]) {
    await page.click(`.switch [lang=${language}]`);
    await page.locator(".status .output", { hasText: "16.06.2021" }).waitFor();
  }
  await page.click(`.switch [lang=${guest.language}]`);
  await page.locator(".questions h2").waitFor();
  await guest.photograph("audit");
  await page.locator(".signs").evaluate((signs) => signs.parentElement.scrollIntoView());
  await guest.photograph("finding");
  assert.deepEqual([guest, villager, citizen].flatMap((visitor) => visitor.page.faults), []);
});
