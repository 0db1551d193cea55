// SPDX-License-Identifier: Apache-2.0
/* What the tests of staff's pages share: a device whose key the town knows, and what only staff are answered. */
import { BLANK, visit } from "./browser.js";
import { settle } from "./chromium.js";
import { called, NUMBER, openPlaces, town, waiting } from "./town.js";

export const IIN = "229999500015";
const HASH = "7c1e0f6b2a9d4e58b3c67d10f2a4586e9b0c3d7e1f5a2b4c6d8e0f1a3b5c7d9e";
export const OTHER_HASH = HASH.replace("7c", "1c");

export const actor = (role, more = {}) => ({ number: 41, role, territory: 1, kindergarten: 0, key_hash: HASH, ...more });
export const nobody = { unused: 0, kindergarten: null, referral: null, last_day: null, by_grant: false };

export const found = { ...waiting, family: { ...nobody, ...openPlaces() } };
export const foundCalled = { ...called, family: found.family };
export const own = {
  kindergarten: 3,
  name: "Айгөлек",
  territory: 1,
  open: true,
  index: 211904,
  now: waiting.as_of,
  next_evening: waiting.next_evening,
  next_morning: waiting.next_morning,
  places: [
    { birth_year: 2021, kind: "ordinary", state: "priority", free: 2, last_day: "2026-11-26" },
    { birth_year: 2023, kind: "ordinary", state: "open", free: 1, last_day: null },
  ],
  referred: [{ application: 96402, birth_year: 2021, kind: "ordinary", referral: 211630, last_day: "2026-11-24" }],
  ended: [],
};

export const devices = [
  { ...actor("administrator"), since: "2025-09-01", last_entry: "2026-11-23" },
  { ...actor("clerk", { number: 3, key_hash: OTHER_HASH }), since: "2026-03-11", last_entry: null },
];

/** Answers `GET actors` with a page of ALL. Its text is a part of a kindergarten's name. */
export const listing =
  (all, next_number = 42) =>
  ({ url }) => {
    const { text = "", role, key_hash, kindergarten, first = 1, limit } = Object.fromEntries(new URLSearchParams(url.split("?")[1]));
    const listed = all.filter((one) => (one.role === "none") === (role === "none"));
    const heads = listed.filter((one) => !kindergarten || one.kindergarten === Number(kindergarten));
    const matches = heads.filter((one) => one.role === (role ?? one.role) && one.key_hash === (key_hash ?? one.key_hash) && (one.kindergarten_name ?? "").includes(text));
    const next = Number(first) + Number(limit);
    const actors = matches.slice(first - 1, next - 1);
    return { index: 211904, next_number, total: listed.length, count: matches.length, next: next <= matches.length ? next : null, actors };
  };

/** Answers for a device that has these actors. */
export const office = (actors, more = {}) =>
  town({
    staff: () => ({ key_hash: HASH, cluster: "9f1c27d05ab84e3396107be2d41f08ac", clock: Date.now(), actors }),
    actors: listing(devices),
    "territories/1/invitations": { index: 211904, kindergartens: [{ kindergarten: 3, name: own.name, devices: 1, invitation: null }] },
    "territories/1/kindergartens/details": { index: 211904, territory: 1, next_number: 42, has_details: true, kindergartens: [] },
    "territories/1/applications": { index: 211904, queues: [], applications: [], next: null },
    "applications/search": { child: "b1946ac92492d2347c6235b4d2611184", applications: [found] },
    "kindergartens/3": own,
    [`applications/${NUMBER}/correct`]: { application: NUMBER, state: "waiting", position: 40, index: 211960 },
    [`applications/${NUMBER}/decisions`]: ({ method }) => (method === "POST" ? {} : { decisions: [] }),
    "territories/1/work/lapses": { applications: [], next: null },
    ...more,
  });

/** The browser's own key, as staff/key.ts keeps it. */
async function makeKey() {
  const pair = await crypto.subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, false, ["sign", "verify"]);
  const opening = indexedDB.open("kezek-staff", 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore("keys");
  await new Promise((resolve) => (opening.onsuccess = resolve));
  const writing = opening.result.transaction("keys", "readwrite");
  writing.objectStore("keys").put(pair, "device");
  await new Promise((resolve) => (writing.oncomplete = resolve));
  opening.result.close();
}

/** As visit(), with a device that has a key. */
export async function work(path, answers, act, options) {
  const open = async (page, context) => {
    await page.evaluate(makeKey);
    await goTo(page, path);
    return act(page, context);
  };
  await visit(BLANK, answers, open, options);
}

/** Opens another path on the same device. */
export async function goTo(page, path) {
  await page.goto(new URL(path, page.url()).href);
  await settle(page);
}
