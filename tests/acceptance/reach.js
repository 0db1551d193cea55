// SPDX-License-Identifier: Apache-2.0
/* A family subscribes and leaves its number, and the head reaches and enrols it, with a real gateway and notifier. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { makeRegister, toCsv, withTitles } from "../client/portal/registers.js";
import { CODE } from "../client/portal/town.js";
import { appoint, ask, fill, goTo, onPhone, pause, QUEUE, town, WORDS } from "./story.js";

const { allow, contact, kindergarten, looks, message, reach, telling } = WORDS.en;
const IIN = "229999500015";
const NAME = "Айгүл <b>Серікқызы</b>";

const press = (page, name) => page.getByRole("button", { name }).last().click();
async function enter(page, selector, text) {
  await page.fill(selector, text);
  await page.keyboard.press("Enter");
}

async function apply() {
  const secret = Buffer.from(BigInt(CODE.slice(0, -1)).toString(16).padStart(32, "0"), "hex");
  const body = { ...QUEUE, iin: IIN, secret_hash: createHash("sha256").update(secret).digest("hex") };
  return (await ask("applications", { body })).body.application;
}

async function subscribe(family, application) {
  await goTo(family, `/en/n/${application}#c=${CODE}`);
  await family.click(".menu [href='#telling']");
  await family.check("#contact-program");
  await family.check("#contact-calls");
  await family.fill("#contact-name", NAME);
  await enter(family, "#contact-phone", "701");
  await family.locator("form:not(:has(:disabled))", { hasText: telling.wrong_program }).waitFor();
  await enter(family, "#contact-phone", "8 (701) 000-00-67");
  await family.getByText(telling.asked).waitFor();
  await family.getByText(telling.confirm_first).waitFor();
  const [{ to, text }] = await town.texts(1);
  assert.equal(to, "+77010000067");
  await family.evaluate((fragment) => (location.hash = fragment), text.match(/#confirm=\w+/)[0]);
  await family.getByRole("button", { name: telling.confirm, exact: true }).click();
  await family.getByText(telling.confirmed).waitFor();
  await family.getByText(telling.how).waitFor();
  assert.doesNotMatch(await family.innerText("#telling"), /Айгүл|701/);
}

async function refer(application) {
  await town.write("vacancy", "--kindergarten", 1, "--birth-year", QUEUE.birth_year, "--kind", QUEUE.kind, "--places", 1);
  await town.set_clock("2026-11-23T18:00:05+05:00");
  while (!(await ask("bulletins?territory=1")).body.lists?.length) await pause();
  await town.set_clock("2026-11-24T10:00:00+05:00");
  await town.texts(2);
  await town.write("claim", application, 1);
  await town.texts(3);
}

async function reachAndEnrol(head, family, application) {
  await appoint(head, 11, "--role", "kindergarten", "--kindergarten", 1);
  await goTo(head, "/en/staff/kindergarten");
  await press(head, String(application));
  await head.locator(".reach li", { hasText: message.place_title }).waitFor();
  await press(head, reach.show);
  await head.getByText(`${NAME} +7 701 000 00 67`).waitFor();
  await press(head, reach.remind);
  await head.getByText(reach.tomorrow).waitFor();
  const texts = await town.texts(4);
  assert.equal(texts[3].text, texts[2].text);

  await family.reload();
  await family.click(".menu [href='#telling']");
  await family.getByText(contact.looks).click();
  await family.locator("#telling details li", { hasText: "№ 1" }).waitFor();
  await family.locator("#telling li", { hasText: message.place_title }).waitFor();

  await enter(head, "#find", IIN);
  await head.getByText(kindergarten.found).waitFor();
  await press(head, kindergarten.enrol);
  await head.getByText(fill(kindergarten.enrolled, { application })).waitFor();
}

async function reviewRemovedHead(administrator, application) {
  await appoint(administrator, 12, "--role", "administrator");
  await goTo(administrator, "/en/staff/allow");
  const row = administrator.locator("li", { hasText: "№ 1" });
  await row.getByRole("button", { name: allow.remove }).click();
  await row.locator(".opened .button").click();
  const removed = administrator.locator("section", { hasText: fill(looks.removed, { n: 1 }) });
  await removed.getByRole("button", { name: looks.show }).click();
  await removed.getByText(fill(looks.application, { n: application })).waitFor();
}

test("a head calls, reminds and enrols a family, and both the family and an administrator see the look", () =>
  onPhone(async (family) => {
    const application = await apply();
    await subscribe(family, application);
    await refer(application);
    await onPhone((head) => reachAndEnrol(head, family, application));
    await onPhone((administrator) => reviewRemovedHead(administrator, application));
  }));

const read = (folder) => JSON.parse(readFileSync(new URL(`../../client/common/i18n/${folder}/en.json`, import.meta.url)));
const imports = read("register");
/** It has more contacts than one request takes, and lacks the child that is enrolled above. */
const REGISTER = makeRegister(24).filter(([, , iin]) => iin !== IIN);
const CHILDREN = REGISTER.length;

async function importContacts(page, phone, { stored, kept }) {
  const rows = withTitles(REGISTER.map((row) => [...row.slice(0, 6), "Айгүл", phone]));
  rows[2].splice(6, 2, "ФИО родителя", "Телефон родителя");
  await goTo(page, "/en/staff/register");
  await page.setInputFiles("#file", { name: "register.csv", mimeType: "text/csv", buffer: Buffer.from(toCsv(rows)) });
  await press(page, imports.register.compare);
  if (kept === 0) await press(page, fill(imports.register.bring, { n: CHILDREN }));
  await page.check("#with-contacts");
  await press(page, fill(imports.contacts.send, { n: CHILDREN }));
  await page.getByText(fill(imports.contacts.done, { stored, kept })).waitFor();
}

test("a register's contacts are imported, and a second import corrects them, but does not restore an erased one", () =>
  onPhone((administrator) =>
    onPhone(async (clerk) => {
      const { desk } = WORDS.en;
      const deskContact = read("desk").contact;
      const find = async (row) => {
        await goTo(clerk, "/en/staff/desk");
        await enter(clerk, "#find", REGISTER[row][2]);
      };
      await appoint(administrator, 13, "--role", "administrator");
      await appoint(clerk, 14, "--role", "clerk");
      await importContacts(administrator, "8 701 000 00 69", { stored: CHILDREN, kept: 0 });

      await find(0);
      await clerk.getByRole("button", { name: desk.contact, exact: true }).click();
      await press(clerk, deskContact.erase);
      await clerk.getByText(deskContact.erase_sure).waitFor();
      await press(clerk, deskContact.erase);
      await clerk.getByText(deskContact.erased).waitFor();

      await importContacts(administrator, "8 701 000 00 70", { stored: CHILDREN - 1, kept: 1 });
      await administrator.getByText(fill(imports.contacts.corrected, { n: CHILDREN - 1 })).waitFor();
      await administrator.getByText(fill(imports.contacts.differing, { n: 1 })).waitFor();
      await find(0);
      await clerk.getByText(reach.no_contact).waitFor();
      await find(CHILDREN - 1);
      await press(clerk, reach.show);
      await clerk.getByText("Айгүл +7 701 000 00 70").waitFor();
    }),
  ));
