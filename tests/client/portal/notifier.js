// SPDX-License-Identifier: Apache-2.0
/* A mock of the gateway's `addresses` endpoints for one application, to be spread into the answers of serve(). */
import { createHash } from "node:crypto";

import { NUMBER, town, waiting } from "./town.js";

export const PUSH_KEY = Buffer.from([4, ...Array(64).fill(7)]).toString("base64");
export const CONTACT = { name: "Айгүл Серікқызы", phone: "+77010000067" };
/** A confirmed address that has had no news. */
export const MAIL = {
  number: 1,
  way: "mail",
  address: "a•••@example.kz",
  digest: null,
  language: "kk",
  confirmed: true,
  news: null,
  notification: null,
  outcome: null,
  told_at: null,
};
export const TOLD = { ...MAIL, news: "place", notification: "place", outcome: "told", told_at: "2026-11-24T07:01:04+05:00" };

export const refusal = (status, type, headers) => ({ status, headers, body: { type, title: `(${type})`, status } });
export const digestOf = (endpoint) => createHash("sha256").update(endpoint).digest("hex").slice(0, 16);
/** The token of the address with this number. */
export const tokenOf = (number) => String(number).padStart(32, "0");

const isPhone = (text) => /^(\+7|8)\d{10}$/.test(text.replace(/[\s()-]/g, ""));
const maskPhone = (text) => `+7 ••• ••• •• ${text.slice(-2)}`;

function mask(way, address) {
  if (way === "push") return { address: new URL(address).origin, digest: digestOf(address) };
  return { address: way === "mail" ? address.replace(/^(.).*@/, "$1•••@") : maskPhone(address), digest: null };
}

/** Returns {state, answers}. The test may change STATE at any time: `addresses`, `contact`, `looks`, `ways`,
 * `contact_revision`, `reminded_at`, and `failure`, which replaces every answer. `state.posted` lists the POST requests. */
export function notifier(first = {}, application = NUMBER) {
  const state = { ways: ["mail", "program", "push"], addresses: [], contact: null, contact_revision: 0, looks: [], reminded_at: null, posted: [], ...first };
  let last = Math.max(0, ...state.addresses.map(({ number }) => number));
  const isReachable = () => state.addresses.some(({ confirmed, outcome }) => confirmed && outcome !== "failed");
  const isRemindedToday = () => state.reminded_at?.slice(0, 10) === waiting.as_of.slice(0, 10);
  const erase = (isErased) => (state.addresses = state.addresses.filter((address) => !isErased(address)));

  const forFamily = ({ ways, addresses, contact, looks } = state) => ({
    ways,
    push_key: ways.includes("push") ? PUSH_KEY : null,
    addresses,
    contact_revision: state.contact_revision,
    contact_erased: state.contact_erased ?? null,
    contact: contact && { at: waiting.as_of, by: "family", ...contact, name: `${contact.name[0]}•••`, phone: maskPhone(contact.phone) },
    looks,
  });
  const forStaff = () => ({
    has_contact: state.contact !== null,
    contact_revision: state.contact_revision,
    reminded_at: state.reminded_at,
    can_remind: isReachable() && !isRemindedToday(),
    addresses: state.addresses.map(({ way, confirmed, notification, outcome, told_at }) => ({ way, confirmed, notification, outcome, told_at })),
  });
  const setContact = (contact, seen, isStaff) => {
    if (seen && seen.contact_revision !== state.contact_revision) {
      const changed = refusal(412, "changed");
      return { ...changed, body: { ...changed.body, now: isStaff ? forStaff() : forFamily() } };
    }
    state.contact_revision++;
    state.contact = contact && { ...contact, by: isStaff ? "staff" : "family" };
    state.contact_erased = contact ? null : { at: waiting.as_of, by: isStaff ? "staff" : "family" };
    return isStaff ? forStaff() : forFamily();
  };

  const handlers = {
    ""({ way, address, language }) {
      if (!way) return forFamily();
      if ((way === "mail" && !/@.+\./.test(address)) || (way === "program" && !isPhone(address))) return refusal(400, "invalid");
      const added = { ...MAIL, number: ++last, way, language, confirmed: way === "push", ...mask(way, address) };
      erase(({ digest }) => digest !== null && digest === added.digest);
      state.addresses.push(added);
      return { ...forFamily(), ...(way === "push" && { token: tokenOf(added.number) }) };
    },
    "/erase"({ number }) {
      erase((address) => address.number === number);
      return forFamily();
    },
    "/confirm": () => ({ confirmed: true }),
    "/renew"({ token, address }) {
      const renewed = state.addresses.find(({ number }) => tokenOf(number) === token);
      if (!renewed) return refusal(404, "not_found");
      Object.assign(renewed, mask("push", address), { outcome: null, notification: null });
      return { renewed: true };
    },
    "/unsubscribe"(_, { token }) {
      erase(({ number }) => tokenOf(number) === token);
      return { unsubscribed: true };
    },
    "/contact": ({ name, phone, seen }, { isStaff }) =>
      name && isPhone(phone) ? setContact({ name, phone }, seen, isStaff) : refusal(400, "invalid"),
    "/contact/erase": ({ seen }, { isStaff }) => setContact(null, seen, isStaff),
    "/status": forStaff,
    "/look": () => (state.contact ? { name: state.contact.name, phone: state.contact.phone } : refusal(404, "not_found")),
    "/remind"() {
      if (isRemindedToday()) return refusal(429, "too_many");
      if (!isReachable()) return refusal(409, "no_address");
      state.reminded_at = waiting.as_of;
      return forStaff();
    },
  };

  const answers = { config: { ...town().config, notifications: true } };
  for (const [action, handle] of Object.entries(handlers)) {
    answers[`applications/${application}/addresses${action}`] = ({ url, method, headers, body }) => {
      const sent = JSON.parse(body || "{}");
      const token = new URL(url, "http://localhost").searchParams.get("token");
      if (method === "POST") state.posted.push({ action, ...sent, ...(token && { token }), by: headers.authorization });
      return state.failure ?? handle(sent, { token, isStaff: !headers.authorization?.startsWith("Receipt") });
    };
  }
  return { state, answers };
}
