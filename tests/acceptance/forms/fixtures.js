// SPDX-License-Identifier: Apache-2.0
/* The children and devices that the forms need. Each form gets its own. */
import { createHash, randomBytes } from "node:crypto";

import { makeIin } from "../../client/portal/registers.js";
import { CODE } from "../../client/portal/town.js";
import { appoint, ask, goTo, pause, town } from "../story.js";

export { CODE };
const EVIDENCE = ["--evidence", "ab".repeat(16)];
const SECRET = BigInt(CODE.slice(0, -1)).toString(16).padStart(32, "0");
const SECRET_HASH = createHash("sha256").update(SECRET, "hex").digest("hex");

/** The birth years: of the queue without places, of the called, and of the queue with open places. */
const [WAITING, CALLED, OPEN] = [2021, 2022, 2023];
/** How many forms may take a child that needs a night to get into its state. */
const STOCK = 2;
let stock;
let serial = 100;

export const nextNumber = () => ++serial;
export const nextIin = (year = WAITING) => makeIin(year, nextNumber()) ?? nextIin(year);
export const nextPhone = () => `+7701000${String(nextNumber()).padStart(4, "0")}`;

/** Asks about an application as its family, and returns the response's body. */
export const askAsFamily = async (child, path = "", body = undefined) =>
  (await ask(`applications/${child}${path}`, { code: CODE, body })).body;

/** Enters an application, writes COMMANDS about it, and returns its number. */
async function enter(year, ...commands) {
  const queue = ["--territory", 1, "--birth-year", year, "--kind", "ordinary", "--category", "first_priority"];
  const child = ["--child", randomBytes(16).toString("hex"), "--secret-hash", SECRET_HASH];
  const { index } = await town.write("apply", ...queue, ...child);
  for (const [type, ...more] of commands) await town.write(type, index, ...more);
  return index;
}

/** Enters twins, writes COMMANDS about each, and returns the number of the first. */
async function enterTwins(year, ...commands) {
  const [first, second] = [await enter(year, ...commands), await enter(year, ...commands)];
  await town.write("twin", first, second, ...EVIDENCE);
  await town.write("twin", second, first, ...EVIDENCE);
  return first;
}

export const twinOf = async (child) => (await askAsFamily(child)).family.twins[0];

/** Returns the number of a new application, by its state. */
export const children = {
  waiting: () => enter(WAITING),
  resting: () => enter(WAITING, ["rest"]),
  withdrawn: () => enter(WAITING, ["withdraw"]),
  attending: (kindergarten = 2) => enter(WAITING, ["attend", kindergarten, ...EVIDENCE]),
  wishingTransfer: () => enter(WAITING, ["attend", 2, ...EVIDENCE], ["wish", 1]),
  beforeOpenPlace: () => enter(OPEN),
  referred: () => enter(OPEN, ["claim", 1]),
  restingTwin: () => enterTwins(WAITING, ["rest"]),
  twinBeforeOpenPlace: () => enterTwins(OPEN),
  /** It is referred to kindergarten 1, and its twin to kindergarten 2. */
  async partedTwin() {
    const child = await enterTwins(OPEN);
    await town.write("claim", child, 1);
    await town.write("claim", await twinOf(child), 2);
    return child;
  },
  called: () => stock.called.pop(),
  lapsed: () => stock.lapsed[0],
  /** The work list undoes all lapses at once, so this undoes the other one. */
  async lastLapsed() {
    const [other, child] = stock.lapsed;
    if ((await askAsFamily(other)).family.lapse) await town.write("renew", other, ...EVIDENCE);
    return child;
  },
  async transferring() {
    const child = await enter(2025, ["attend", 2, ...EVIDENCE], ["wish", 1]);
    while (!(await askAsFamily(child)).family.transfer) await pause();
    return child;
  },
  /** The ledger has only a pseudonym of IIN, so this application goes through the gateway. */
  async referredWith(iin) {
    const body = { territory: 1, birth_year: OPEN, kind: "ordinary", iin, secret_hash: SECRET_HASH };
    const { application } = (await ask("applications", { body })).body;
    await town.write("claim", application, 1);
    return application;
  },
};

/** Passes the nights that open places, call children and let referrals lapse. */
export async function prepareTown() {
  stock = { called: [], lapsed: [] };
  await town.ignore_outages();
  for (const kindergarten of [1, 2]) await town.write("vacancy", kindergarten, OPEN, "ordinary", 50);
  await town.write("vacancy", 1, 2025, "ordinary", 10);
  await town.pass_night("2026-11-23T18:00:01+05:00", "2026-11-24T07:00:01+05:00");
  while (stock.lapsed.length < STOCK) stock.lapsed.push(await children.referred());
  await town.set_clock("2026-12-02T09:00:00+05:00");
  while (!(await askAsFamily(stock.lapsed.at(-1))).family.lapse) await pause();

  while (stock.called.length < STOCK) stock.called.push(await enter(CALLED, ["wish", 1]));
  await town.write("vacancy", 1, CALLED, "ordinary", STOCK);
  await town.pass_night("2026-12-02T18:00:01+05:00", "2026-12-03T10:00:00+05:00");
  await town.write("policy", "set", 1, "--by-wishes", "true", "--transfers", "true");
}

export const addKindergarten = (number, territory, name) =>
  town.kezek("kindergarten", "set", number, "--territory", territory, "--name", name, "--open", "true");

/** Adds a territory with one kindergarten, so that a page lists nothing else. Returns the number of both. */
export async function addVillage() {
  const number = nextNumber();
  await town.kezek("territory", "set", number, "--name", `Village ${number}`, "--utc-offset-minutes", 300);
  await addKindergarten(number, number, "Balapan");
  // The gateway caches the list of territories briefly, and a page reads it only once.
  for (const headers = { "Accept-Language": "en" }; ; await pause()) {
    const response = await fetch(`${town.url}/api/v1/territories/search?text=`, { headers });
    const { territories, total } = await response.json();
    if (territories?.length < total || territories?.some(({ territory }) => territory === number)) return number;
  }
}

/** Enters an application in the territory VILLAGE, and returns its number. */
export async function enterIn(village, year = WAITING) {
  const queue = ["--territory", village, "--birth-year", year, "--kind", "ordinary", "--category", "general"];
  return (await town.write("apply", ...queue, "--child", randomBytes(16).toString("hex"))).index;
}

/** Finds VILLAGE in FIELD, which is a list while there are few territories, and a search otherwise. */
export async function chooseVillage(page, field, village) {
  if (await page.locator(field).evaluate((element) => element.matches("select"))) {
    return page.selectOption(field, String(village));
  }
  await page.fill(field, `Village ${village}`);
  await page.locator(".matches .way", { hasText: `Village ${village}` }).click();
}

/** Opens PATH below /en/staff on a new device that has ROLE. */
export async function openAsStaff(page, path, role, ...options) {
  await appoint(page, 10 * nextNumber(), "--role", role, ...options);
  await goTo(page, `/en/staff${path}`);
}

/** Returns the text messages to PHONE, once there are COUNT. */
async function waitForTexts(phone, count) {
  for (let all = 1; ; all++) {
    const texts = (await town.texts(all)).filter(({ to }) => to === phone);
    if (texts.length >= count) return texts;
  }
}

/** Adds a new telephone number to CHILD. Returns it, with the token of its confirmation link. */
export async function subscribe(child) {
  const phone = nextPhone();
  await askAsFamily(child, "/addresses", { way: "program", language: "en", address: phone });
  const [{ text }] = await waitForTexts(phone, 1);
  return { phone, token: text.match(/#confirm=(\w+)/)[1] };
}

/** Returns the text messages to PHONE, of which at least COUNT are due. A message to another number marks their end. */
export async function textsTo(phone, count) {
  await waitForTexts(phone, count);
  await subscribe(await children.waiting());
  return waitForTexts(phone, count);
}

/** Returns a new child in STATE whose family has left its name and number for calls. */
export async function withContact(state) {
  const child = await children[state]();
  await askAsFamily(child, "/addresses/contact", { name: "Aigul", phone: nextPhone() });
  return child;
}

export const countContacts = async (child) => Number(Boolean((await askAsFamily(child, "/addresses")).contact));
export const countErasures = async (child) => Number(Boolean((await askAsFamily(child, "/addresses")).contact_erased));
