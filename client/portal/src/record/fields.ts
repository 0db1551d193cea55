// SPDX-License-Identifier: Apache-2.0
// Types and fields that families and staff write: made by makeFields.mjs from docs/reference/ledger-format.md.
// A form is the name of one, or the spellings of a word in the order of their numbers.
export const types = {
  policy: { number: 2, fields: {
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
  } },
  calendar: { number: 3, fields: {
    date: "date",
    working: "bool",
  } },
  kindergarten: { number: 4, fields: {
    kindergarten: "u32",
    territory: "u32",
    open: "bool",
    name: "text",
  } },
  actor: { number: 5, fields: {
    number: "u32",
    role: ["none", "administrator", "clerk", "kindergarten", "portal", "auditor", "operator"],
    territory: "u32",
    kindergarten: "u32",
    key_hash: "hash",
  } },
  application: { number: 6, fields: {
    territory: "u32",
    birth_year: "u16",
    kind: ["ordinary", "correctional"],
    category: ["out_of_turn", "first_priority", "general"],
    evidence: "id",
    child: "id",
    secret_hash: "hash",
    applied_at: "time",
  } },
  reclassify: { number: 7, fields: {
    application: "u64",
    category: ["out_of_turn", "first_priority", "general"],
    evidence: "id",
  } },
  correct: { number: 8, fields: {
    application: "u64",
    birth_year: "u16",
    kind: ["ordinary", "correctional"],
  } },
  withdraw: { number: 9, fields: {
    application: "u64",
  } },
  reinstate: { number: 10, fields: {
    application: "u64",
  } },
  claim: { number: 11, fields: {
    application: "u64",
    kindergarten: "u32",
  } },
  decline: { number: 12, fields: {
    application: "u64",
  } },
  ready: { number: 13, fields: {
    application: "u64",
  } },
  vacancy: { number: 14, fields: {
    kindergarten: "u32",
    birth_year: "u16",
    kind: ["ordinary", "correctional"],
    places: "i32",
  } },
  retract: { number: 15, fields: {
    kindergarten: "u32",
    birth_year: "u16",
    kind: ["ordinary", "correctional"],
    places: "i32",
  } },
  enrol: { number: 16, fields: {
    application: "u64",
  } },
  secret: { number: 24, fields: {
    application: "u64",
    secret_hash: "hash",
  } },
  rest: { number: 25, fields: {
    application: "u64",
  } },
  wish: { number: 27, fields: {
    application: "u64",
    first: "u32",
    second: "u32",
    third: "u32",
    fourth: "u32",
    fifth: "u32",
  } },
  twin: { number: 28, fields: {
    application: "u64",
    twin: "u64",
    evidence: "id",
  } },
  extend: { number: 29, fields: {
    application: "u64",
    last_day: "date",
  } },
  revoke: { number: 30, fields: {
    application: "u64",
  } },
  redate: { number: 31, fields: {
    application: "u64",
    applied_at: "time",
    evidence: "id",
  } },
  attend: { number: 32, fields: {
    application: "u64",
    kindergarten: "u32",
    evidence: "id",
  } },
  leave: { number: 33, fields: {
    application: "u64",
  } },
  postpone: { number: 35, fields: {
    application: "u64",
    until: "date",
  } },
  identify: { number: 36, fields: {
    application: "u64",
    child: "id",
    evidence: "id",
  } },
  local_calendar: { number: 37, fields: {
    territory: "u32",
    date: "date",
    working: "bool",
  } },
  details: { number: 38, fields: {
    territory: "u32",
    kindergarten: "u32",
    content: "long text",
  } },
} as const;
