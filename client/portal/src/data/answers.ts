// SPDX-License-Identifier: Apache-2.0
/** The answers of client/gateway/openapi.json that the pages read. */
export type Kind = "ordinary" | "correctional";
export type Category = "out_of_turn" | "first_priority" | "general";
export type State = "waiting" | "called" | "resting" | "referred" | "paused" | "enrolled" | "withdrawn";

export interface Settings {
  evening: string;
  morning: string;
  first_priority: number;
  general: number;
  access_days: number;
  access_unit: "working" | "calendar";
  referral_days: number;
  stop_list_days: number;
  unused_limit: number;
  register_closed: boolean;
  /** Places go by the families' wishes, in the queue's order. */
  by_wishes: boolean;
  halted: boolean;
  /** Attending children can ask for another kindergarten. An answer that a phone kept from an older gateway lacks it. */
  transfers?: boolean;
}

export interface Contacts {
  department?: string;
  phone?: string;
  address?: string;
  hours?: string;
  url?: string;
  district?: string;
  region?: string;
  /** The birth years for which the territory takes applications, including both ends. */
  birth_years?: { from: number; to: number };
  /** It is present if the territory takes no new applications. Families then apply in `merged_into`. */
  closed?: { merged_into?: number };
}

export interface Territory {
  territory: number;
  name: string;
  now: string;
  next_evening: string;
  next_morning: string;
  settings: Settings;
  contacts: Contacts;
}

/** A territory as a search describes it. */
export interface Town {
  territory: number;
  name: string;
  district?: string;
  region?: string;
  closed: boolean;
  /** The open territory into which a closed one was merged. */
  successor?: Pick<Town, "territory" | "name" | "district" | "region">;
  /** Up to two names. It is present only if name, district and region do not identify the territory. */
  kindergartens?: string[];
}

export interface TownPage {
  /** The number of all territories, and of those that take applications. */
  total: number;
  open: number;
  /** The number of matches on all pages. */
  count: number;
  next: number | null;
  territories: Town[];
}

export interface Waiting {
  owed: number;
  out_of_turn: number;
  first_priority: number;
  general: number;
}

export interface Queue {
  birth_year: number;
  kind: Kind;
  count: number;
  waiting: Waiting;
  open_places: number;
  /** The number of waiting or resting applications that have no list of kindergartens. */
  without_wishes: number;
}

export interface Queues {
  territory: number;
  queues: Queue[];
}

export interface Order {
  as_of: string;
  /** All who wait. */
  count: number;
  ratio: string;
  /** The position of the first row. */
  first: number;
  /** That of the next page's. */
  next: number | null;
  rows: { position: number; application: number; category: Category; owed: boolean; applied_at: string }[];
}

export interface Application {
  application: number;
  territory: number;
  birth_year: number;
  kind: Kind;
  category: Category;
  applied_at: string;
  state: State;
  sentence: State | "first_tomorrow" | "owed";
  position: number;
  owed: boolean;
  ahead: Waiting | null;
  change: { days: number; before: number; after: number; by: number } | null;
  /** While it is called: the list that it was called for. */
  bulletin: number | null;
  last_day: string | null;
  as_of: string;
  index: number;
  next_evening: string;
  next_morning: string;
  /** True if no places are published at `next_evening`. */
  halted?: boolean;
  proven: { index: number; time: string } | null;
  /** It is present if the department ended the application. `application` is its new number, if the code is the same. */
  ending?: { reason: "moved" | "school_age"; territory?: number; application?: number };
  /** Only with the family's code, or for staff. */
  family?: {
    unused: number;
    kindergarten: number | null;
    referral: number | null;
    last_day: string | null;
    by_grant: boolean;
    /** The check in the population register. Only clerks get it, and only if there is a register. */
    population?: "checked" | "unchecked" | "staff" | "unknown";
    /** More time was given for this referral's papers. This and its twins only where the rules have version 4. */
    extended?: boolean;
    /** The children who go with it, first the one that it names. */
    twins?: number[];
    /** The kindergartens that it wants, the best first. Only where the nodes take them. */
    wishes?: number[];
    /** The latest day on which later children got places while this one waited with its present list. */
    passed_over?: { date: string; kindergartens: number[] } | null;
    /** The kindergarten that the child attends. This and the next two are present from version 5 of the rules. */
    attends?: number | null;
    transfer?: Transfer | null;
    /** The date on which its rest ends. */
    until?: string | null;
  };
}

/** A child's own part in a transfer. */
export interface Transfer {
  destination: number;
  last_day: string;
  /** The destination has accepted the documents. */
  confirmed: boolean;
  extended: boolean;
  /** Only staff get it. */
  single?: boolean;
}

export interface Move {
  cause: string;
  count: number;
  by: number;
  before: number;
  after: number;
  /** These three are null for a transfer, because its entries would lead to the other families. */
  first_index: number | null;
  last_index: number | null;
  time: string | null;
  rule: string;
  between: boolean;
  category?: Category;
  ratio?: string;
  old?: string;
  new?: string;
}

export interface Day {
  date: string;
  before: number;
  after: number;
  moves: Move[];
}

export interface Changes {
  application: number;
  index: number;
  from: string | null;
  more: boolean;
  days: Day[];
}

export interface Forecast {
  months: { from: number; to: number } | null;
  places: { from: number; to: number } | null;
  ahead: number;
  school_age: boolean;
}

export interface Kindergarten {
  kindergarten: number;
  name: string;
  open: boolean;
  address?: string;
  phone?: string;
  district?: string;
  languages?: ("kk" | "ru" | "en")[];
  legal_name?: string;
  groups?: Group[];
}

export interface Group {
  name?: string;
  birth_year?: number;
  kind?: Kind;
  language?: "kk" | "ru" | "en";
  capacity?: number;
}

export interface List {
  bulletin: number | null;
  birth_year: number;
  kind: Kind;
  state: "published" | "priority" | "open";
  choose_at: string | null;
  last_day: string | null;
  open_to_all_at: string | null;
  calls_due: number;
  called: number;
  free: number;
  places: { kindergarten: number; free: number }[];
}

export interface Bulletins {
  index: number;
  territory: number;
  now: string;
  next_evening: string;
  next_morning: string;
  /** True if no places are published at `next_evening`. */
  halted?: boolean;
  lists: List[];
}

/** Where a family wants to be told, and what came of it. */
export interface Addresses {
  ways: TellingWay[];
  push_key: string | null;
  addresses: Address[];
  /** The name and the telephone number for staff, both masked. */
  contact: (Contact & { at: string; by: "family" | "staff" }) | null;
  /** Who erased the contact, if none has been entered since. */
  contact_erased: { at: string; by: "family" | "staff" } | null;
  /** Who looked at the contact, newest first. */
  looks: { at: string; actor: number; role: string; kindergarten: number | null }[];
  /** Only in the answer that adds a push subscription. It renews or erases that subscription without the code. */
  token?: string;
}

export interface Contact {
  name: string;
  phone: string;
}

export type TellingWay = "program" | "mail" | "push";

/** The outcome of the last notification to one address. */
export interface Delivery {
  way: TellingWay;
  confirmed: boolean;
  /** A name from client/notifier/content/notification.c. */
  notification: string | null;
  outcome: "told" | "trying" | "failed" | null;
  told_at: string | null;
}

export interface Address extends Delivery {
  number: number;
  /** It is masked. */
  address: string;
  /** The first 16 hexadecimal digits of the SHA-256 of a push endpoint. */
  digest: string | null;
  language: "kk" | "ru" | "en";
  news: "turn" | "place" | "last_day" | "owed" | "year" | "confirm" | null;
}
