// SPDX-License-Identifier: Apache-2.0
/* The forms of clerks and heads. driver.js describes the members. */
import { press, wordsOf } from "../department.js";
import { fill, settle, town, WORDS } from "../story.js";
import {
  addVillage,
  askAsFamily,
  children,
  chooseVillage,
  countContacts,
  countErasures,
  enterIn,
  nextIin,
  nextPhone,
  openAsStaff,
  subscribe,
  textsTo,
  withContact,
} from "./fixtures.js";

const { attendance, desk, kindergarten, reach } = WORDS.en;
const { contact, list } = wordsOf("desk");
const { lapses } = wordsOf("work");

/** Shows CHILD, which may be a promise, at the desk. Returns CHILD. */
async function show(page, child, role = "clerk") {
  await openAsStaff(page, `/desk?application=${await child}`, role);
  return child;
}

/** Fills in the fields that the desk's forms have in common. */
async function complete(page) {
  await settle(page);
  for (const field of ["#paper", "#reason"]) if (await page.isVisible(field)) await page.fill(field, "Letter 7");
  await page.check("#seen");
}

const submit = (page) => page.locator("form:has(#seen) .filled");
const beforeValue = (sentence) => sentence.split("{")[0];

/** Returns the form of the action NAME for a child in STATE. FILL_IN fills in its own fields. */
const action = (name, state, fillIn, { role, ...more } = {}) => ({
  name: `the desk writes "${desk[name]}"`,
  route: `applications/{n}/${name}`,
  async open(page) {
    const child = await show(page, children[state](), role);
    await press(page, desk[name]);
    await page.locator("form.card").waitFor();
    await fillIn?.(page);
    await complete(page);
    return child;
  },
  button: submit,
  done: desk.written,
  entries: [name],
  ...more,
});

const date = (text) => (page) => page.fill("#date", text);

async function addWish(page) {
  await press(page, list.add);
  await page.locator("form.card .way", { hasText: "№ 2" }).click();
}

async function findTwin(page) {
  await page.fill("#twin", String(await children.waiting()));
  await page.keyboard.press("Enter");
  await page.locator("#paper").waitFor();
}

async function enterContact(page) {
  await page.fill("#contact-name", "Aigul");
  await page.fill("#contact-phone", nextPhone());
}

const openAsHead = (page, number) => openAsStaff(page, "/kindergarten", "kindergarten", "--kindergarten", number);

/** Returns the form of a new application. FILL_IN fills in its optional fields. */
const application = (name, fillIn, more) => ({
  name: `the desk enters ${name}`,
  route: "applications",
  async open(page) {
    await openAsStaff(page, "/desk", "clerk");
    await page.fill("#find", nextIin());
    await page.keyboard.press("Enter");
    await press(page, desk.new);
    await page.locator("#seen").waitFor();
    await fillIn?.(page);
    await complete(page);
  },
  button: submit,
  done: desk.written,
  entries: ["application"],
  ...more,
});

export const DESK_FORMS = [
  application("an application"),
  application("an application's first list", addWish, {
    route: "applications/{n}/wish",
    done: (page) => page.locator("#list li", { hasText: "№ 2" }),
    entries: ["application", "wish"],
  }),
  application("an application's first contact", enterContact, {
    route: "applications/{n}/addresses/contact",
    done: (page) => page.getByRole("button", { name: reach.show }),
  }),
  action("claim", "called", (page) => page.selectOption("#garden", "1")),
  action("decline", "referred"),
  action("extend", "referred", date("18.12.2026")),
  action("revoke", "referred"),
  action("renew", "lapsed"),
  {
    name: "a clerk undoes a morning's lapses",
    route: "applications/{n}/renew",
    isBulk: true,
    async open(page) {
      await children.lastLapsed();
      await openAsStaff(page, "/work", "clerk");
      await page.click("#lapses .button");
      await page.locator("#seen").waitFor();
      await complete(page);
    },
    button: submit,
    done: fill(lapses.done, { n: 1, referred: 0 }),
    entries: ["renew"],
  },
  action("attend", "waiting", (page) => page.selectOption("#garden", "2")),
  action("leave", "attending"),
  action("wish", "waiting", addWish),
  action("rest", "waiting"),
  action("postpone", "resting", date("1.9.2027")),
  action("ready", "resting"),
  action("ready", "restingTwin", (page) => page.locator("[id^=twin-]").waitFor(), {
    name: "the desk ends the break of twins",
    route: "applications/{n}/ready/twins",
    entries: ["ready", "ready"],
  }),
  action("wish", "twinBeforeOpenPlace", addWish, {
    name: "the desk enters one list for twins",
    route: "applications/{n}/wish/twins",
    entries: ["wish", "wish"],
  }),
  action("decline", "partedTwin", (page) => page.check("#only-2"), {
    name: "the desk declines to wait for the twin's kindergarten",
    route: "applications/{n}/decline/wish",
    entries: ["decline", "wish"],
  }),
  action("twin", "waiting", findTwin, { entries: ["twin", "twin"] }),
  action("part", "restingTwin", undefined, { route: "applications/{n}/twin", entries: ["twin", "twin"] }),
  {
    name: "the desk moves an application to another territory",
    route: "applications",
    isBulk: true,
    isSlow: true,
    async open(page) {
      const [from, to] = [await addVillage(), await addVillage()];
      await openAsStaff(page, `/desk?application=${await enterIn(from)}`, "administrator", "--territory", 0);
      await press(page, desk.move);
      await chooseVillage(page, "#town", to);
      await complete(page);
    },
    button: submit,
    done: desk.written,
    entries: ["application", "withdraw"],
  },
  action("reclassify", "waiting", (page) => page.check("#category [value=general]")),
  action("correct", "waiting", (page) => page.check("#kind [value=correctional]")),
  action("redate", "waiting", date("20.11.2026"), { role: "administrator" }),
  action("identify", "waiting", (page) => page.fill("#iin", nextIin()), { role: "administrator" }),
  action("secret", "waiting"),
  action("withdraw", "waiting"),
  action("reinstate", "withdrawn"),
  action("withdraw", "waiting", undefined, {
    name: "the desk gives the reason for a decision",
    route: "applications/{n}/decisions",
    count: async (child) => (await askAsFamily(child, "/decisions")).decisions.filter(({ reason }) => reason).length,
  }),
  action("contact", "waiting", enterContact, {
    route: "applications/{n}/addresses/contact",
    done: contact.saved,
    entries: [],
    count: countContacts,
  }),
  {
    name: "the desk erases a contact",
    route: "applications/{n}/addresses/contact/erase",
    async open(page) {
      const child = await show(page, withContact("waiting"));
      await press(page, desk.contact);
      await press(page, contact.erase);
      await page.getByText(contact.erase_sure).waitFor();
      return child;
    },
    button: contact.erase,
    done: contact.erased,
    count: countErasures,
  },
  {
    name: "the desk looks at a contact",
    route: "applications/{n}/addresses/look",
    open: (page) => show(page, withContact("waiting")),
    button: reach.show,
    done: "Aigul",
    count: async (child) => (await askAsFamily(child, "/addresses")).looks.length,
  },
  {
    name: "the desk reminds a family",
    route: "applications/{n}/addresses/remind",
    async open(page) {
      const child = await children.beforeOpenPlace();
      const { phone, token } = await subscribe(child);
      await askAsFamily(child, "/addresses/confirm", { token });
      await town.write("claim", child, 1);
      const { length: earlier } = await textsTo(phone, 2);
      await show(page, child);
      return { phone, earlier };
    },
    button: reach.remind,
    done: beforeValue(reach.reminded),
    count: async ({ phone, earlier }) => (await textsTo(phone, earlier + 1)).length - earlier,
  },
  {
    name: "a head reports places",
    route: "vacancies",
    async open(page) {
      await openAsHead(page, 3);
      for (const label of ["2024", "2"]) await page.locator("form.report").getByLabel(label, { exact: true }).check();
    },
    button: fill(kindergarten.report_count, { n: 2 }),
    done: (page) => page.locator("form.report .forward:not(:empty)"),
    entries: ["vacancy"],
  },
  {
    name: "a head takes a place back",
    route: "retractions",
    async open(page) {
      await town.write("vacancy", 3, 2026, "ordinary", 2);
      await openAsHead(page, 3);
      await press(page.locator("li", { hasText: "2026 ·" }), kindergarten.take_back);
    },
    button: fill(kindergarten.take_back_count, { n: 1 }),
    done: (page) => page.locator(".forward", { hasText: "2026" }),
    entries: ["retract"],
  },
  {
    name: "a head enrols a child",
    route: "applications/{n}/enrol",
    async open(page) {
      const iin = nextIin(2023);
      await children.referredWith(iin);
      await openAsHead(page, 1);
      await page.fill("#find", iin);
      await page.keyboard.press("Enter");
      await page.getByText(kindergarten.found).waitFor();
    },
    button: (page) => page.locator("form.opened .button"),
    done: new RegExp(fill(kindergarten.enrolled, { application: "\\d+" })),
    entries: ["enrol"],
  },
  {
    name: "a head records that a child has left, and reports its place",
    route: "applications/{n}/leave",
    async open(page) {
      await children.attending(3);
      await openAsHead(page, 3);
      await page.locator("#staying li").getByRole("button").first().click();
      await page.check("#place [value=report]");
    },
    button: attendance.write,
    done: "one place is reported",
    entries: ["leave", "vacancy"],
  },
];
