// SPDX-License-Identifier: Apache-2.0
/* The forms and bulk actions of administrators. driver.js describes the members. */
import { createHash, generateKeyPairSync, randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";

import { toCsv, withTitles } from "../../client/portal/registers.js";
import { press, wordsOf } from "../department.js";
import { fill, goTo, onPhone, settle, town, WORDS } from "../story.js";
import {
  addKindergarten,
  addVillage,
  children,
  chooseVillage,
  enterIn,
  nextIin,
  nextNumber,
  nextPhone,
  openAsStaff,
} from "./fixtures.js";

const { allow, invitation, staff } = WORDS.en;
const { days } = wordsOf("calendar");
const { corrections, undoing } = wordsOf("importing");
const { awaiting, invitations } = wordsOf("invitations");
const { closing, dividing, kindergartens, reassigning, sheet } = wordsOf("kindergartens");
const { contacts, register } = wordsOf("register");
const { move, years } = wordsOf("reorganising");
const { settings, setting } = wordsOf("settings");

const one = (sentence) => fill(sentence, { n: 1 });
const randomHash = () => randomBytes(32).toString("hex");
const open = (page, path, ...options) => openAsStaff(page, path, "administrator", ...options);
const bringIn = (page) => page.getByRole("button", { name: one(register.bring) });
const upload = (page, text) =>
  page.setInputFiles("#file", { name: "list.csv", mimeType: "text/csv", buffer: Buffer.from(text) });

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

/** Compares a register of one child, who has applied on DATE, with the ledger. */
async function compareFile(page, iin, date) {
  const rows = withTitles([[1, "Мысалова Аружан", iin, "01.02.2022", date, "", "Айгүл", nextPhone()]]);
  rows[2].splice(6, 2, "ФИО родителя", "Телефон родителя");
  await upload(page, toCsv(rows));
  await page.getByRole("button", { name: register.compare }).last().click();
}

/** Compares a register of one new child with a new village's ledger. */
async function compareRegister(page, iin = nextIin(2022)) {
  await open(page, "/register", "--territory", await addVillage());
  await compareFile(page, iin, "01.03.2023");
}

async function importRegister(page, iin) {
  await compareRegister(page, iin);
  await bringIn(page).click();
  await page.getByText(register.close_how).waitFor();
}

/** Adds a village with a clerk, a head and a bilingual kindergarten, and opens PATH as its administrator. */
async function openWithStaff(page, path) {
  const village = await addVillage();
  for (const role of [["clerk"], ["kindergarten", "--kindergarten", village]]) {
    await town.kezek("actor", "add", "--territory", village, "--role", ...role, "--key-hash", randomHash());
  }
  await town.describe(village, { languages: ["kk", "ru"] }, village);
  await open(page, path, "--territory", village);
}

/** Returns the form that removes the device whose row has TEXT. */
const removal = (name, text, more) => ({
  name: `an administrator removes ${name}`,
  route: "actors",
  async open(page) {
    await openWithStaff(page, "/allow");
    await press(page.locator("#devices li", { hasText: text }), allow.remove);
  },
  button: (page) => page.locator(".opened .button"),
  done: allow.removed,
  entries: ["actor"],
  ...more,
});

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
    readsBack: true,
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
    name: "an administrator closes a kindergarten",
    route: "kindergartens",
    readsBack: true,
    async open(page) {
      await open(page, "/kindergartens", "--territory", await addVillage());
      await page.locator("#list .button").click();
      await press(page, kindergartens.close);
    },
    button: closing.do_close,
    done: fill(closing.closed, { name: "Balapan" }),
    entries: ["kindergarten"],
  },
  {
    name: "an administrator divides a kindergarten",
    route: "kindergartens",
    readsBack: true,
    async open(page) {
      await openWithStaff(page, "/kindergartens");
      await page.getByRole("button", { name: dividing.add }).click();
      await page.check("#keeper [value=kk]");
    },
    button: dividing.do_add,
    done: fill(dividing.added, { name: "Balapan", languages: "Kazakh, Russian" }),
    entries: ["kindergarten", "details", "details", "actor", "kindergarten"],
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
    readsBack: true,
    isBulk: true,
    async open(page) {
      const village = await addVillage();
      await enterIn(village, 2020);
      await open(page, "/years", "--territory", village);
      await press(page, fill(years.close, { year: 2020 }));
    },
    button: years.yes,
    done: fill(years.nothing, { year: 2020 }),
    entries: ["details", "withdraw"],
  },
  {
    name: "an administrator joins a village to a town",
    route: "applications",
    readsBack: true,
    isBulk: true,
    isSlow: true,
    async open(page) {
      const [from, to] = [await addVillage(), await addVillage()];
      await enterIn(from);
      await open(page, `/move?territory=${from}`, "--territory", 0);
      await chooseVillage(page, "#into", to);
      await press(page, move.start);
    },
    button: move.start,
    done: move.done,
    entries: ["details", "policy", "kindergarten", "details", "application", "withdraw", "kindergarten"],
  },
  {
    name: "an administrator imports a register",
    route: "batch",
    readsBack: true,
    open: compareRegister,
    button: bringIn,
    done: register.close_how,
    entries: ["application"],
  },
  {
    name: "an administrator imports a register's contacts",
    route: "territories/{t}/contacts",
    async open(page) {
      await importRegister(page);
      await page.check("#with-contacts");
    },
    button: one(contacts.send),
    done: fill(contacts.done, { stored: 1, kept: 0 }),
  },
  {
    name: "an administrator corrects an import",
    route: "batch",
    isSlow: true,
    async open(page) {
      const iin = nextIin(2022);
      await importRegister(page, iin);
      await goTo(page, "/en/staff/register");
      await compareFile(page, iin, "01.02.2023");
      await press(page, one(corrections.correct));
    },
    button: corrections.yes,
    done: register.close_how,
    entries: ["redate"],
  },
  {
    name: "an administrator undoes an import",
    route: "batch",
    readsBack: true,
    isSlow: true,
    async open(page) {
      await importRegister(page);
      await goTo(page, "/en/staff/register");
      await press(page, register.past);
      await press(page, undoing.undo);
    },
    button: (page) => page.getByRole("button", { name: undoing.yes.split("{")[0] }),
    done: one(undoing.done),
    entries: ["withdraw"],
  },
  {
    name: "an administrator closes the register",
    route: "policies",
    isSlow: true,
    async open(page) {
      await importRegister(page);
      await press(page, register.close);
    },
    button: register.close_yes,
    done: fill(register.is_closed, { town: "" }),
    entries: ["policy"],
  },
  {
    name: "an administrator allows a head's device",
    route: "actors",
    readsBack: true,
    async open(page) {
      const village = await addVillage();
      await open(page, `/allow#${randomHash()}-kindergarten-${village}-${village}`, "--territory", 0);
    },
    button: allow.allow,
    done: (page) => page.getByText(allow.allowed, { exact: true }),
    entries: ["actor"],
  },
  {
    name: "an administrator allows a device",
    route: "actors",
    open: (page) => open(page, `/allow#${randomHash()}-clerk-1-0`),
    button: allow.allow,
    done: (page) => page.getByText(allow.allowed, { exact: true }),
    entries: ["actor"],
  },
  removal("a head's device", "Balapan", { readsBack: true }),
  removal("a clerk's device", /clerk/i),
  {
    name: "an administrator removes the device in use",
    route: "actors",
    async open(page) {
      await open(page, "/allow?territory=1", "--territory", 0);
      const row = page.locator("#devices li", { hasText: allow.this_device });
      while (!(await row.isVisible())) {
        await page.locator("#devices > .pairs .button").last().click(); // The list's next page.
        await settle(page);
      }
      await press(row, allow.remove);
    },
    button: (page) => page.locator(".opened .button"),
    done: staff.removed,
    entries: ["actor"],
  },
  {
    name: "the first administrator accepts the server's link",
    route: "actors",
    readsBack: true,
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
    readsBack: true,
    open: openInvitations,
    button: one(invitations.create_needed),
    done: one(invitations.created),
  },
  {
    name: "a head uses a link",
    route: "invitations/use",
    readsBack: true,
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
    readsBack: true,
    open: openWithWaitingHead,
    button: one(invitations.approve),
    done: one(invitations.approved),
    entries: ["actor"],
  },
];
