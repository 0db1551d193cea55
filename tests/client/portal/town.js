// SPDX-License-Identifier: Apache-2.0
/* A small town as kezek-gateway would answer: Көктал, where application 97188 waits as number 42. */
import { readFileSync } from "node:fs";

export const NUMBER = 97188;
export const CODE = "2103060685294028731657363698840123331093";

const SUPPORTED = readFileSync(new URL("../../../statemachine/rules/supported_version.c", import.meta.url), "utf8");
/** The newest version of the rules. */
export const RULES = Number(/kz_rules_known\(void\)\s*{\s*return (\d+);/.exec(SUPPORTED)[1]);

const DAY = "2026-11-24";
const NOW = `${DAY}T07:02:00+05:00`;
const index = 211904;
const WEEKEND = ["2026-11-28", "2026-11-29"];
const BULLETIN = 211388;
const queue = { territory: 1, birth_year: 2022, kind: "ordinary" };

const territory = {
  territory: 1,
  name: "Көктал",
  now: NOW,
  next_evening: `${DAY}T18:00:00+05:00`,
  next_morning: "2026-11-25T07:00:00+05:00",
  settings: {
    evening: "18:00",
    morning: "07:00",
    first_priority: 1,
    general: 3,
    access_days: 3,
    access_unit: "working",
    referral_days: 5,
    stop_list_days: 0,
    unused_limit: 3,
    register_closed: false,
    by_wishes: false,
    halted: false,
    protect_deadlines: true,
  },
  contacts: {
    department: "Көктал білім бөлімі",
    phone: "8 (7000) 0-00-01",
    address: "Бейбітшілік көшесі, 1",
    hours: "дс–жм, 09:00–18:30",
  },
};

export const waiting = {
  application: NUMBER,
  ...queue,
  category: "general",
  applied_at: "2026-08-12T21:14:27+05:00",
  state: "waiting",
  sentence: "waiting",
  position: 42,
  owed: false,
  ahead: { owed: 0, out_of_turn: 2, first_priority: 9, general: 30 },
  change: { days: 30, before: 51, after: 42, by: -9 },
  bulletin: null,
  last_day: null,
  as_of: NOW,
  index,
  next_evening: territory.next_evening,
  next_morning: territory.next_morning,
  proven: null,
};

export const called = {
  ...waiting,
  state: "called",
  sentence: "called",
  position: 0,
  ahead: null,
  change: null,
  bulletin: BULLETIN,
  last_day: "2026-11-26",
};

/** Returns the response to a new application. */
export const created = (application = NUMBER) => ({ status: 201, body: { application, ...queue, applied_at: NOW, position: 42 } });

/** Returns the response to a command that the ledger has accepted at INDEX, for the application as it is afterwards. */
export const accepted = ({ application, state, position }, index = 211960) => ({ application, state, position, index });

export const claimed = { application: NUMBER, state: "referred", kindergarten: 1, wish: 1, referral: 211960, last_day: "2026-12-01" };

/** What the family sees while it may claim open places. */
export const openPlaces = (free = 0, next_step = false, next_opening = null) => ({ open_places: { free, next_step, next_opening } });

/** What only the family sees. */
export const family = { unused: 0, kindergarten: null, referral: null, last_day: null, by_grant: false };

const day = (date, before, after, cause, count) => ({
  date,
  before,
  after,
  moves: [
    {
      cause,
      count,
      by: after - before,
      before,
      after,
      first_index: 211790,
      last_index: 211802,
      time: `${date}T07:00:01+05:00`,
      rule: "R25",
      between: false,
    },
  ],
});

const changes = {
  application: NUMBER,
  index,
  from: "2026-08-26",
  more: true,
  days: [
    day(DAY, 45, 42, "called", 3),
    day("2026-11-17", 43, 45, "joined_first_priority", 2),
    day("2026-11-10", 45, 43, "withdrew", 2),
    day("2026-11-03", 51, 45, "called", 6),
    day("2026-10-05", 61, 51, "called", 10),
  ],
};

const kindergartens = ["Балапан", "Күншуақ", "Айгөлек"].map((name, i) => ({
  kindergarten: i + 1,
  name,
  open: true,
  district: "Орталық",
  address: `Бәйтерек көшесі, ${i + 1}`,
  phone: "8 (7000) 0-00-10",
}));

/** Returns the list of a town with languages, as the gateway sends it to a page in READER's language. Балапан has a Kazakh section
 * (1, the parent) with two special groups, and a Russian one (4). Күншуақ (2) is Russian, and Айгөлек (3) names no language. */
export function withSections(reader = "en") {
  const words = JSON.parse(readFileSync(new URL(`../../../client/common/i18n/${reader}.json`, import.meta.url), "utf8"));
  const named = (language) => ({ language, name: words.speech[language] });
  const teaching = (language) => ({ languages: [language], taught_in: [named(language)] });
  const group = (name, language, profile) => ({
    name,
    birth_year: 2022,
    kind: profile ? "correctional" : "ordinary",
    language,
    taught_in: named(language),
    profile,
  });
  const [balapan, kunshuak, aigolek] = kindergartens;
  const section = (language) => ({
    ...balapan,
    ...teaching(language),
    section: {
      parent: 1,
      language,
      name: balapan.name,
      title: words.section.title.replace("{name}", balapan.name).replace("{language}", words.speech[language]),
      since: 211000,
    },
  });
  return [
    { ...section("kk"), groups: [group("Ботақан", "kk"), group("Тілашар", "kk", "speech"), group("Радуга", "ru", "sight")] },
    { ...kunshuak, ...teaching("ru"), groups: [group("Солнышко", "ru"), group("Речецветик", "ru", "speech")] },
    aigolek,
    { ...section("ru"), kindergarten: 4, name: "Балапан (орысша)", groups: [group("Ромашка", "ru")] },
  ];
}

/** Answers for town() that replace its kindergartens with those of withSections(). */
export const sections = (reader) => ({
  "territories/1/kindergartens": { index, territory: 1, kindergartens: withSections(reader) },
});

const list = {
  bulletin: BULLETIN,
  birth_year: 2022,
  kind: "ordinary",
  state: "priority",
  choose_at: null,
  last_day: "2026-11-26",
  open_to_all_at: "2026-11-27T07:00:00+05:00",
  calls_due: 0,
  called: 3,
  free: 6,
  places: [2, 1, 3].map((free, i) => ({ kindergarten: i + 1, free })),
};

/** Answers for serve(); CHANGED ones replace them. */
export const town = (changed = {}) => ({
  first: { changes, territory },
  territories: { index, territories: [territory] },
  "territories/1/kindergartens": { index, territory: 1, kindergartens },
  "territories/1/calendar": { index, territory: 1, from: DAY, to: "2026-12-04", days_off: WEEKEND, general_days_off: WEEKEND },
  "territories/1/demand?birth_year=2022&kind=ordinary": { ...queue, as_of: null, kindergartens: [] },
  "territories/1/queues": {
    index,
    territory: 1,
    queues: [{ birth_year: 2022, kind: "ordinary", count: 96, waiting: { owed: 0, out_of_turn: 2, first_priority: 9, general: 85 }, open_places: 0 }],
  },
  "queues/1/2022/ordinary": {
    index,
    ...queue,
    as_of: NOW,
    count: 96,
    ratio: "1:3",
    first: 1,
    next: null,
    rows: [{ position: 42, application: NUMBER, category: "general", owed: false, applied_at: waiting.applied_at }],
  },
  bulletins: {
    index,
    territory: 1,
    now: NOW,
    next_evening: territory.next_evening,
    next_morning: territory.next_morning,
    lists: [list],
  },
  [`applications/${NUMBER}`]: waiting,
  [`applications/${NUMBER}/changes`]: changes,
  [`applications/${NUMBER}/forecast`]: {
    application: NUMBER,
    index,
    months: null,
    places: { from: 1, to: 74 },
    ahead: 31,
    school_age: false,
    history: [3, 2, 2, 0, 2, 2, 3, 3, 120, 80, 20, 5].map((places, i) => ({
      month: new Date(Date.UTC(2025, 10 + i)).toISOString().slice(0, 7),
      places,
    })),
  },
  config: { version: "0.1.0", cluster: "9f1c27d05ab84e3396107be2d41f08ac", demo: false, clock_rate: 1, rules: RULES },
  cluster: { cluster: "9f1c27d05ab84e3396107be2d41f08ac", nodes: [] },
  ...changed,
});

/** Returns the cluster file of the golden proofs as it was before node 4 replaced node 3, which signed them. */
export function signersOfGolden() {
  const file = JSON.parse(readFileSync(new URL("../replay/proof/golden/cluster.kezek", import.meta.url), "utf8"));
  return { ...file, nodes: file.nodes.filter(({ id }) => id !== 4).map(({ id, client, key }) => ({ id, client, key })) };
}
