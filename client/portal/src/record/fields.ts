// SPDX-License-Identifier: Apache-2.0
// Types and fields that families and staff write: made by makeFields.mjs from docs/reference/ledger-format.md.
// A form is the name of one, or the spellings of a word in the order of their numbers.
// `since` is the record version of the type, and `added` has those of its later fields.
export const types = {
  policy: { number: 2, since: 1, added: {by_wishes: 3, halted: 3, transfers: 4, protect_deadlines: 5}, fields: {
    territory: "u32",
    evening: "hour",
    morning: "hour",
    first_priority: "i32",
    general: "i32",
    access_days: "i32",
    access_unit: ["working", "calendar"],
    referral_days: "i32",
    stop_list_days: "i32",
    unused_limit: "i32",
    register_closed: "bool",
    by_wishes: "setting",
    halted: "setting",
    transfers: "setting",
    protect_deadlines: "setting",
  } },
  calendar: { number: 3, since: 1, added: {}, fields: {
    date: "date",
    working: "bool",
  } },
  kindergarten: { number: 4, since: 1, added: {}, fields: {
    kindergarten: "u32",
    territory: "u32",
    open: "bool",
    name: "text",
  } },
  actor: { number: 5, since: 1, added: {}, fields: {
    number: "u32",
    role: ["none", "administrator", "clerk", "kindergarten", "portal", "auditor", "operator"],
    territory: "u32",
    kindergarten: "u32",
    key_hash: "hash",
  } },
  application: { number: 6, since: 1, added: {}, fields: {
    territory: "u32",
    birth_year: "u16",
    kind: ["ordinary", "correctional"],
    category: ["out_of_turn", "first_priority", "general"],
    evidence: "id",
    child: "id",
    secret_hash: "hash",
    applied_at: "time",
  } },
  reclassify: { number: 7, since: 1, added: {cancel: 5}, fields: {
    application: "u64",
    category: ["out_of_turn", "first_priority", "general"],
    evidence: "id",
    cancel: "bool",
  } },
  correct: { number: 8, since: 1, added: {cancel: 5}, fields: {
    application: "u64",
    birth_year: "u16",
    kind: ["ordinary", "correctional"],
    cancel: "bool",
  } },
  withdraw: { number: 9, since: 1, added: {}, fields: {
    application: "u64",
  } },
  reinstate: { number: 10, since: 1, added: {}, fields: {
    application: "u64",
  } },
  claim: { number: 11, since: 1, added: {}, fields: {
    application: "u64",
    kindergarten: "u32",
  } },
  decline: { number: 12, since: 1, added: {}, fields: {
    application: "u64",
  } },
  ready: { number: 13, since: 1, added: {}, fields: {
    application: "u64",
  } },
  vacancy: { number: 14, since: 1, added: {}, fields: {
    kindergarten: "u32",
    birth_year: "u16",
    kind: ["ordinary", "correctional"],
    places: "i32",
  } },
  retract: { number: 15, since: 1, added: {}, fields: {
    kindergarten: "u32",
    birth_year: "u16",
    kind: ["ordinary", "correctional"],
    places: "i32",
  } },
  enrol: { number: 16, since: 1, added: {}, fields: {
    application: "u64",
  } },
  secret: { number: 24, since: 2, added: {}, fields: {
    application: "u64",
    secret_hash: "hash",
  } },
  rest: { number: 25, since: 2, added: {}, fields: {
    application: "u64",
  } },
  wish: { number: 27, since: 3, added: {}, fields: {
    application: "u64",
    first: "u32",
    second: "u32",
    third: "u32",
    fourth: "u32",
    fifth: "u32",
  } },
  twin: { number: 28, since: 3, added: {}, fields: {
    application: "u64",
    twin: "u64",
    evidence: "id",
  } },
  extend: { number: 29, since: 3, added: {}, fields: {
    application: "u64",
    last_day: "date",
  } },
  revoke: { number: 30, since: 3, added: {}, fields: {
    application: "u64",
  } },
  redate: { number: 31, since: 3, added: {}, fields: {
    application: "u64",
    applied_at: "time",
    evidence: "id",
  } },
  attend: { number: 32, since: 4, added: {}, fields: {
    application: "u64",
    kindergarten: "u32",
    evidence: "id",
  } },
  leave: { number: 33, since: 4, added: {}, fields: {
    application: "u64",
  } },
  postpone: { number: 35, since: 4, added: {}, fields: {
    application: "u64",
    until: "date",
  } },
  identify: { number: 36, since: 4, added: {}, fields: {
    application: "u64",
    child: "id",
    evidence: "id",
  } },
  local_calendar: { number: 37, since: 4, added: {}, fields: {
    territory: "u32",
    date: "date",
    working: "bool",
  } },
  details: { number: 38, since: 4, added: {}, fields: {
    territory: "u32",
    kindergarten: "u32",
    content: "long text",
  } },
  renew: { number: 39, since: 5, added: {}, fields: {
    application: "u64",
    evidence: "id",
  } },
} as const;
