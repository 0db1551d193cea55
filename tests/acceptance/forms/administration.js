// SPDX-License-Identifier: Apache-2.0
/* The forms and bulk actions of administrators. driver.js describes the members. */
import { createHash, generateKeyPairSync, randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";

import { toCsv, withTitles } from "../../client/portal/registers.js";
import { press, wordsOf } from "../department.js";
import { fill, goTo, onPhone, town, WORDS } from "../story.js";
import { children, nextIin, nextNumber, nextPhone, openAsStaff } from "./fixtures.js";

const { allow, invitation, staff } = WORDS.en;
const { days } = wordsOf("calendar");
const { awaiting, invitations } = wordsOf("invitations");
const { kindergartens, reassigning, sheet } = wordsOf("kindergartens");
const { contacts, register } = wordsOf("register");
const { years } = wordsOf("reorganising");
const { settings, setting } = wordsOf("settings");

const one = (sentence) => fill(sentence, { n: 1 });
const open = (page, path, ...options) => openAsStaff(page, path, "administrator", ...options);
const bringIn = (page) => page.getByRole("button", { name: one(register.bring) });
const upload = (page, text) =>
  page.setInputFiles("#file", { name: "list.csv", mimeType: "text/csv", buffer: Buffer.from(text) });

const addKindergarten = (number, territory, name) =>
  town.kezek("kindergarten", "set", number, "--territory", territory, "--name", name, "--open", "true");

/** Adds a territory with one kindergarten, so that a page lists nothing else. Returns the number of both. */
async function addVillage() {
  const number = nextNumber();
  await town.kezek("territory", "set", number, "--name", `Village ${number}`, "--utc-offset-minutes", 300);
  await addKindergarten(number, number, "Balapan");
  return number;
}

async function openInvitations(page) {
  await open(page, "/allow", "--territory", await addVillage());
  await page.evaluate(() => localStorage.setItem("kezek.site", '"kezek.example.kz"'));
  await page.reload();
}

/** Creates the link for a new village's head, and returns its path. */
async function createLink(page) {
  await openInvitations(page);
  await press(page, one(invitations.create_needed));
  const [download] = await Promise.all([page.waitForEvent("download"), press(page, invitations.save)]);
  return `/en/staff/join${readFileSync(await download.path(), "utf8").match(/#invite=\w+/)[0]}`;
}

/** Opens the page of devices, on which a head waits for approval. */
async function openWithWaitingHead(page) {
  const path = await createLink(page);
  await onPhone(async (head) => {
    await goTo(head, path);
    await press(head, staff.introduce);
    await head.getByText(awaiting.waiting).waitFor();
  });
  await press(page, invitations.refresh);
}

/** Compares a register of one new child with the ledger. */
async function compareRegister(page) {
  const child = [1, "Мысалова Аружан", nextIin(2022), "01.02.2022", "01.03.2023", "", "Айгүл", nextPhone()];
  const rows = withTitles([child]);
  rows[2].splice(6, 2, "ФИО родителя", "Телефон родителя");
  await open(page, "/register", "--territory", await addVillage());
  await upload(page, toCsv(rows));
  await page.getByRole("button", { name: register.compare }).last().click();
}

export const ADMINISTRATION_FORMS = [
  {
    name: "an administrator changes a setting",
    route: "policies",
    async open(page) {
      await open(page, "/settings", "--territory", await addVillage());
      await press(page, `${settings.change}: ${setting.referral}`);
      await page.fill("#referral_days", "9");
    },
    button: settings.write,
    done: settings.written,
    entries: ["policy"],
  },
  {
    name: "an administrator enters a territory's day off",
    route: "territories/{t}/calendar",
    isBulk: true,
    async open(page) {
      await open(page, "/calendar");
      await page.fill("#first", "10.2.2027");
      await press(page.locator("#period"), days.go_on);
    },
    button: days.write,
    done: "Written.",
    entries: ["local_calendar"],
  },
  {
    name: "an administrator moves a day off for all territories",
    route: "calendar",
    isBulk: true,
    async open(page) {
      await open(page, "/calendar?territory=1", "--territory", 0);
      await page.fill("#off", "5.7.2027");
      await page.fill("#working", "3.7.2027");
      await press(page.locator("#decree"), days.go_on);
    },
    button: days.write,
    done: "Written.",
    entries: ["calendar", "calendar"],
  },
  {
    name: "an administrator describes the department",
    route: "details",
    async open(page) {
      await open(page, "/kindergartens#department", "--territory", await addVillage());
      await page.fill("#department", "Department of education");
      await page.fill("#phone", "+7 700 000-00-01");
    },
    button: kindergartens.save,
    done: kindergartens.department_saved,
    entries: ["details"],
  },
  {
    name: "an administrator adds a kindergarten",
    route: "kindergartens",
    async open(page) {
      await open(page, "/kindergartens", "--territory", await addVillage());
      await press(page, kindergartens.add);
      await page.fill("#name", "Akbota");
    },
    button: (page) => page.locator("form:has(#name) .filled"),
    done: (page) => page.locator("#list li", { hasText: "Akbota" }),
    entries: ["kindergarten"],
  },
  {
    name: "an administrator imports kindergartens",
    route: "kindergartens",
    isBulk: true,
    async open(page) {
      await open(page, "/kindergartens", "--territory", await addVillage());
      await page.getByRole("button", { name: kindergartens.import }).click();
      await upload(page, "Наименование;Язык обучения\r\nЖұлдыз;казахский");
    },
    button: sheet.write,
    done: sheet.done.split(".")[0],
    entries: ["kindergarten", "details"],
  },
  {
    name: "a clerk reassigns a child to another section",
    route: "applications/{n}/reassign",
    isBulk: true,
    async open(page) {
      const [parent, section] = [nextNumber(), nextNumber()];
      for (const [number, language] of [[parent, "kk"], [section, "ru"]]) {
        await addKindergarten(number, 1, `Gulder ${language}`);
        await town.describe(1, { section: { parent, language } }, number);
      }
      await children.attending(parent);
      await openAsStaff(page, `/reassign#${parent}`, "clerk");
      await page.check("#year-2021");
      await press(page, WORDS.en.button.continue);
      await page.fill("#paper", "Order 17");
    },
    button: reassigning.write,
    done: "1 of 1 now in",
    entries: ["leave", "attend"],
  },
  {
    name: "an administrator closes a birth year",
    route: "applications/{n}/withdraw",
    isBulk: true,
    async open(page) {
      const territory = ["--territory", await addVillage()];
      const queue = [...territory, "--birth-year", 2020, "--kind", "ordinary", "--category", "general"];
      await town.write("apply", ...queue, "--child", randomBytes(16).toString("hex"));
      await open(page, "/years", ...territory);
      await press(page, fill(years.close, { year: 2020 }));
    },
    button: years.yes,
    done: fill(years.nothing, { year: 2020 }),
    entries: ["details", "withdraw"],
  },
  {
    name: "an administrator imports a register",
    route: "batch",
    open: compareRegister,
    button: bringIn,
    done: register.close_how,
    entries: ["application"],
  },
  {
    name: "an administrator imports a register's contacts",
    route: "territories/{t}/contacts",
    async open(page) {
      await compareRegister(page);
      await bringIn(page).click();
      await page.check("#with-contacts");
    },
    button: one(contacts.send),
    done: fill(contacts.done, { stored: 1, kept: 0 }),
  },
  {
    name: "an administrator allows a device",
    route: "actors",
    open: (page) => open(page, `/allow#${randomBytes(32).toString("hex")}-clerk-1-0`),
    button: allow.allow,
    done: (page) => page.getByText(allow.allowed, { exact: true }),
    entries: ["actor"],
  },
  {
    name: "an administrator removes a device",
    route: "actors",
    async open(page) {
      const territory = ["--territory", await addVillage()];
      await town.kezek("actor", "add", "--role", "clerk", ...territory, "--key-hash", randomBytes(32).toString("hex"));
      await open(page, "/allow", ...territory);
      await press(page.locator("#devices li", { hasText: /clerk/i }), allow.remove);
    },
    button: (page) => page.locator(".opened .button"),
    done: allow.removed,
    entries: ["actor"],
  },
  {
    name: "the first administrator accepts the server's link",
    route: "actors",
    async open(page) {
      const { publicKey, privateKey } = generateKeyPairSync("ed25519");
      const hash = createHash("sha256").update(publicKey.export({ type: "spki", format: "der" })).digest("hex");
      await town.kezek("actor", "add", "--role", "administrator", "--territory", 0, "--key-hash", hash);
      await goTo(page, `/en/staff#invitation=${privateKey.export({ format: "jwk" }).d}`);
    },
    button: invitation.accept,
    done: invitation.accepted,
    entries: ["actor"],
  },
  {
    name: "an administrator creates links for heads",
    route: "territories/{t}/invitations",
    open: openInvitations,
    button: one(invitations.create_needed),
    done: one(invitations.created),
  },
  {
    name: "a head uses a link",
    route: "invitations/use",
    async open(page) {
      let path;
      await onPhone(async (administrator) => (path = await createLink(administrator)));
      await goTo(page, path);
    },
    button: staff.introduce,
    done: awaiting.waiting,
  },
  {
    name: "an administrator rejects a head's device",
    route: "territories/{t}/invitations/cancel",
    async open(page) {
      await openWithWaitingHead(page);
      await page.locator("#waiting li").getByRole("button").click();
    },
    button: invitations.reject,
    done: one(invitations.rejected),
  },
  {
    name: "an administrator approves a head's device",
    route: "territories/{t}/invitations/reserve",
    open: openWithWaitingHead,
    button: one(invitations.approve),
    done: one(invitations.approved),
    entries: ["actor"],
  },
];
