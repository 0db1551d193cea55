// SPDX-License-Identifier: Apache-2.0
/* The forms of families. driver.js describes the members. */
import { press } from "../department.js";
import { goTo, reloadUntil, town, WORDS } from "../story.js";
import {
  askAsFamily,
  children,
  CODE,
  countContacts,
  countErasures,
  nextIin,
  nextPhone,
  subscribe,
  textsTo,
  twinOf,
  withContact,
} from "./fixtures.js";

const { button, contact, moving, next, not_before: notBefore, referred, state, telling, wishes } = WORDS.en;

/** Opens the position page of CHILD, which may be a promise, and then its VIEW. Returns CHILD. */
async function visit(page, child, view) {
  await goTo(page, `/en/n/${await child}#c=${CODE}`);
  if (view) await page.evaluate((fragment) => (location.hash = fragment), view);
  return child;
}

/** Like visit(), for a new child in STATE, on a phone that has its twin's code too. */
async function visitTwins(page, state, view) {
  const child = await children[state]();
  await visit(page, twinOf(child));
  return visit(page, child, view);
}

async function addWish(page) {
  await page.getByRole("button", { name: "№ 2" }).click();
  await press(page, wishes.review);
}

/** Opens a link from a text message on the family's phone. */
async function followLink(page, action) {
  const child = await children.waiting();
  const { token } = await subscribe(child);
  await visit(page, child);
  await page.evaluate((fragment) => (location.hash = fragment), `${action}=${token}`);
  return child;
}

const addressesOf = async (child) => (await askAsFamily(child, "/addresses")).addresses;
const hasNoAddress = async (child) => Number((await addressesOf(child)).length === 0);
const confirmation = (page) => page.locator(".notice:has(h2) > .button").first();
const shows = (selector) => (page) => page.locator(selector);
const offersBreak = (page) => page.locator(".menu").getByText(button.rest);
const showsReferral = (page) => page.locator(".next .where", { hasText: "№ 2" });

export const FAMILY_FORMS = [
  {
    name: "a family applies",
    route: "applications",
    async open(page) {
      await goTo(page, "/en/apply");
      await page.fill("#iin", nextIin());
      await press(page, button.continue);
      await page.locator("#kind").waitFor();
      await press(page, button.continue);
      await page.check("#consent");
    },
    button: button.send,
    done: shows(".digits"),
    entries: ["application"],
  },
  {
    name: "a called family claims its wish",
    route: "applications/{n}/claim",
    open: (page) => visit(page, children.called()),
    button: button.choose,
    done: "Your child has a referral",
    entries: ["claim"],
  },
  {
    name: "a family claims an open place",
    route: "applications/{n}/claim",
    async open(page) {
      await visit(page, children.beforeOpenPlace());
      await goTo(page, "/en/places/1");
      await page.getByRole("button", { name: button.choose }).first().click();
    },
    button: confirmation,
    done: referred.papers,
    entries: ["claim"],
  },
  {
    name: "a family declines its referral",
    route: "applications/{n}/decline",
    open: (page) => visit(page, children.referred(), "decline"),
    button: button.decline,
    done: offersBreak,
    entries: ["decline"],
  },
  {
    name: "a family stops its transfer",
    route: "applications/{n}/decline",
    async open(page) {
      await visit(page, children.transferring(), "place");
      await press(page, moving.stop);
    },
    button: moving.stop_act,
    done: moving.cancelled,
    entries: ["decline", "wish"],
  },
  {
    name: "a family leaves the queue",
    route: "applications/{n}/withdraw",
    open: (page) => visit(page, children.waiting(), "leave"),
    button: button.leave,
    done: state.withdrawn,
    entries: ["withdraw"],
  },
  {
    name: "a family takes a break",
    route: "applications/{n}/rest",
    open: (page) => visit(page, children.waiting(), "break"),
    button: button.rest,
    done: next.ready,
    entries: ["rest"],
  },
  {
    name: "a family sets the end of its break",
    route: "applications/{n}/postpone",
    async open(page) {
      await visit(page, children.resting(), "break");
      await page.fill("#start-day", "1");
      await page.selectOption("#start-month", "8");
      await page.selectOption("#start-year", "2027");
    },
    button: notBefore.save,
    done: notBefore.until_how,
    entries: ["postpone"],
  },
  {
    name: "a family ends its break",
    route: "applications/{n}/ready",
    open: (page) => visit(page, children.resting(), "ready"),
    button: confirmation,
    done: offersBreak,
    entries: ["ready"],
  },
  {
    name: "a family ends the break of twins",
    route: "applications/{n}/ready/twins",
    open: (page) => visitTwins(page, "restingTwin", "ready"),
    button: confirmation,
    done: offersBreak,
    entries: ["ready", "ready"],
  },
  {
    name: "a family sends one list for twins",
    route: "applications/{n}/wish/twins",
    async open(page) {
      await visitTwins(page, "twinBeforeOpenPlace", "wishes");
      await addWish(page);
    },
    button: wishes.send,
    done: showsReferral,
    entries: ["wish", "wish"],
  },
  {
    name: "a family declines to wait for the twin's kindergarten",
    route: "applications/{n}/decline/wish",
    async open(page) {
      await visitTwins(page, "partedTwin", "decline");
      await page.check("#only-2");
    },
    button: button.decline,
    done: showsReferral,
    entries: ["decline", "wish"],
  },
  {
    name: "a family sends its list",
    route: "applications/{n}/wish",
    async open(page) {
      await visit(page, children.waiting(), "wishes");
      await addWish(page);
    },
    button: wishes.send,
    done: wishes.sent,
    entries: ["wish"],
  },
  {
    name: "a family removes its list for a transfer",
    route: "applications/{n}/wish",
    async open(page) {
      await visit(page, children.wishingTransfer(), "wishes");
      await press(page, moving.remove);
    },
    button: moving.remove,
    done: shows(".picker"),
    entries: ["wish"],
  },
  {
    name: "a family asks for text messages",
    route: "applications/{n}/addresses",
    async open(page) {
      const phone = nextPhone();
      await visit(page, children.waiting(), "telling");
      await page.fill("#contact-phone", phone);
      await page.check("#contact-program");
      return phone;
    },
    button: contact.save,
    done: telling.asked,
    count: async (phone) => (await textsTo(phone, 1)).length,
  },
  {
    name: "a family asks for e-mails",
    route: "applications/{n}/addresses",
    isSlow: true,
    async open(page) {
      await town.offer_mail();
      const child = await visit(page, children.waiting(), "telling");
      await reloadUntil(page.locator("#contact-mail"));
      await page.fill("#contact-mail", "ana@example.kz");
      return child;
    },
    button: contact.save,
    done: telling.asked,
    count: async (child) => (await addressesOf(child)).length,
  },
  {
    name: "a family confirms its number",
    route: "applications/{n}/addresses/confirm",
    open: (page) => followLink(page, "confirm"),
    button: telling.confirm,
    done: telling.confirmed,
    count: async (child) => (await addressesOf(child)).filter(({ confirmed }) => confirmed).length,
  },
  {
    name: "a family stops the messages by their link",
    route: "applications/{n}/addresses/unsubscribe",
    open: (page) => followLink(page, "stop"),
    button: confirmation,
    done: telling.stopped,
    count: hasNoAddress,
  },
  {
    name: "a family removes its number",
    route: "applications/{n}/addresses/erase",
    async open(page) {
      const child = await children.waiting();
      await subscribe(child);
      return visit(page, child, "telling");
    },
    button: telling.stop,
    done: telling.not_reached,
    count: hasNoAddress,
  },
  {
    name: "a family leaves its name for calls",
    route: "applications/{n}/addresses/contact",
    async open(page) {
      const child = await visit(page, children.waiting(), "telling");
      await page.fill("#contact-phone", nextPhone());
      await page.check("#contact-calls");
      await page.fill("#contact-name", "Aigul");
      return child;
    },
    button: contact.save,
    done: contact.by_family.split("{")[0],
    count: countContacts,
  },
  {
    name: "a family erases its name for calls",
    route: "applications/{n}/addresses/contact/erase",
    open: (page) => visit(page, withContact("waiting"), "telling"),
    button: contact.erase,
    done: contact.erased_by_family.split("{")[0],
    count: countErasures,
  },
];
