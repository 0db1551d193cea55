// SPDX-License-Identifier: Apache-2.0
/* The notifications section of a family's page: addresses, links in messages, and the name and telephone number. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { BLANK, FAMILY, visit } from "./browser.js";
import { settle } from "./chromium.js";
import { CONTACT, digestOf, MAIL, notifier, refusal, tokenOf, TOLD } from "./notifier.js";
import { inspectScreens } from "./screens.js";
import { CODE, NUMBER, town } from "./town.js";

const PAGE = `/en/n/${NUMBER}#telling`;
const by = `Receipt ${CODE}`;
const PHONE = { ...MAIL, number: 2, way: "program", address: "+7 ••• ••• •• 67" };
const BROWSER = { ...MAIL, number: 3, way: "push", address: "https://push.example", digest: digestOf("https://push.example/9") };
const LOOKS = [
  { at: "2026-11-24T06:30:00+05:00", actor: 41, role: "kindergarten", kindergarten: 3 },
  { at: "2026-11-20T15:00:00+05:00", actor: 7, role: "clerk", kindergarten: null },
];

/** The answers of a gateway that has no notifier, in a town where another gateway may have one. */
const withoutOwnNotifier = (notifications) => ({
  config: { ...town().config, notifications: false },
  "applications/1/addresses/offered": { notifications },
});

/** Opens the family's page in a town whose notifier has FIRST, and calls ACT with the page and the notifier's state. */
function open(first, act, { path = PAGE, ...options } = {}) {
  const { state, answers } = notifier(first);
  return visit(path, town(answers), (page) => act(page, state), { remembers: FAMILY, ...options });
}
const press = (page, name) => page.getByRole("button", { name, exact: true }).last().click();
async function enter(page, selector, text) {
  await page.fill(selector, text);
  await page.keyboard.press("Enter");
}

const PROMISE = "when you are offered a place in your turn";
const CHECK = "check your application yourself";
const alerts = (page, text) => page.locator("#telling [role=alert]", { hasText: text }).waitFor();

test("a number is typed once, is used only as the family allows, and each kind of mistake has its own text", () =>
  open({}, async (page, state) => {
    await press(page, "Save contacts");
    await alerts(page, "at least one way");
    await enter(page, "#contact-phone", "mother");
    await page.getByText("what we may use this number for").waitFor();
    await page.check("#contact-program");
    await page.check("#contact-calls");
    await press(page, "Save contacts");
    await page.getByText("like this: +7 701 000 00 00").waitFor();
    await enter(page, "#contact-phone", "701");
    await page.getByText("Please enter your name").waitFor();
    assert.deepEqual(state.posted, []);
    await enter(page, "#contact-name", CONTACT.name);
    await alerts(page, "the number for calls, the number for text messages.");
    await page.getByText("like this: +7 701 000 00 00").waitFor();

    assert.equal(await page.getAttribute("#contact-mail", "inputmode"), "email"); // A phone's keyboard has an @ then.
    await page.fill("#contact-mail", " ana@example ");
    await enter(page, "#contact-phone", "+7 (701) 000-00-67");
    await page.getByText("like this: name@example.kz").waitFor();
    assert.deepEqual(state.posted.slice(2, 4), [
      { action: "/contact", ...CONTACT, seen: { contact_revision: 0 }, by },
      { action: "", way: "program", language: "en", address: CONTACT.phone, by },
    ]);
    state.failure = refusal(429, "too_many", { "Retry-After": "40000" });
    await enter(page, "#contact-mail", "ana@example.kz");
    await page.getByText("Please try again tomorrow").waitFor();
    state.failure = refusal(429, "too_many", { "Retry-After": "2" });
    await page.keyboard.press("Enter");
    await page.getByText("(too_many)").waitFor();

    state.failure = undefined;
    await page.keyboard.press("Enter");
    await page.locator("h1:focus").waitFor();
    assert.deepEqual(await page.locator("#telling li b").allInnerTexts(), [PHONE.address, MAIL.address, `А••• ${PHONE.address}`]);
    assert.doesNotMatch(await page.evaluate(() => JSON.stringify([localStorage, sessionStorage])), /Айгүл|0000067/);
  }));

test("a full list and a wrong name are recognized by their reasons", async () => {
  for (const [more, text] of [
    [{ reason: "addresses_full", detail: "reworded" }, "at most five addresses"],
    [{ reason: "bad_name", detail: "reworded" }, "a shorter name"],
  ])
    await open({}, async (page, state) => {
      await page.fill("#contact-phone", CONTACT.phone);
      await page.check("#contact-calls");
      state.failure = refusal(400, "invalid");
      Object.assign(state.failure.body, more);
      await enter(page, "#contact-name", CONTACT.name);
      await page.getByText(text).waitFor();
    });
});

test("if one of two writes fails, the family reads which, and repeats only that one", () =>
  open({}, async (page, state) => {
    await page.fill("#contact-phone", CONTACT.phone);
    await page.check("#contact-program");
    await page.check("#contact-calls");
    await page.route("**/addresses/contact", (route) => route.fulfill({ status: 504, body: "" }), { times: 1 });
    await enter(page, "#contact-name", CONTACT.name);
    await page.getByText("We have sent a link there").waitFor();
    await alerts(page, "we do not know whether this was saved: the number for calls.");
    await press(page, "Save contacts");
    await page.getByText("Your family left them").waitFor();
    assert.deepEqual(state.posted.map(({ action }) => action), ["", "/contact"]);
    assert.deepEqual(state.contact, { ...CONTACT, by: "family" });
  }));

test("a family neither replaces nor erases a number that changed after it began", () =>
  open({}, async (page, state) => {
    const byClerk = (phone) =>
      Object.assign(state, { contact: { name: "Б", phone, by: "staff" }, contact_revision: state.contact_revision + 1 });
    await page.fill("#contact-phone", CONTACT.phone);
    await page.check("#contact-calls");
    byClerk("+77010000011");
    await page.evaluate(() => dispatchEvent(new Event("focus"))); // The list is read again while the family types.
    await page.getByText("•• 11").waitFor();
    await enter(page, "#contact-name", CONTACT.name);
    await page.getByText("(changed)").waitFor();
    assert.equal(state.contact.by, "staff");
    await press(page, "Save contacts");
    await page.getByText("Your family left them").waitFor();

    byClerk("+77010000022");
    await press(page, "Erase name and number");
    await alerts(page, "(changed)");
    await page.getByText("•• 22").waitFor();
    await press(page, "Erase name and number");
    await page.getByText("Your family erased").waitFor();
  }));

test("notifications are promised only while a confirmed address works and the notifier answers", () =>
  open({ addresses: [MAIL] }, async (page, state) => {
    const working = { addresses: [MAIL], ways: ["mail"], failure: undefined };
    async function expect(changes, text) {
      Object.assign(state, working, changes);
      await page.evaluate(() => dispatchEvent(new Event("focus")));
      await page.getByText(text).waitFor();
    }
    await page.getByText(PROMISE).waitFor();
    for (const changes of [
      { addresses: [] },
      { addresses: [{ ...MAIL, confirmed: false, notification: "confirm", outcome: "told" }] },
      { addresses: [{ ...TOLD, outcome: "failed" }] },
      { addresses: [{ ...TOLD, outcome: "trying" }] },
      { ways: ["program"] },
      { ways: [] },
      { failure: refusal(503, "busy") },
    ]) {
      await expect(changes, CHECK);
      assert.doesNotMatch(await page.innerText("#telling"), /We will tell|need not/, JSON.stringify(changes));
      await expect({}, PROMISE);
    }
  }));

test("the page says what was delivered and what was not, and a confirmation is no news", () => {
  const addresses = [
    TOLD,
    { ...TOLD, ...PHONE, notification: "confirm", outcome: "told", told_at: TOLD.told_at },
    { ...BROWSER, notification: "of_a_later_version", outcome: "trying" },
    { ...TOLD, number: 4, notification: "lapsed", outcome: "failed" },
    { ...MAIL, number: 5, confirmed: false, notification: "confirm", outcome: "failed" },
  ];
  return open({ addresses }, async (page) => {
    await press(page, "Add or change contacts");
    await page.getByText("at most five addresses").waitFor();
    const [told, confirmed, trying, failed, link] = await page.locator("#telling li p").allInnerTexts();
    assert.match(told, /^The notification “.+” was delivered: today at\s07:01/);
    assert.equal(confirmed, "Notifications are on. There has been no news yet.");
    assert.match(trying, /“News about the application” has not been delivered yet/);
    assert.match(failed, /was not delivered.*enter it again/);
    assert.match(link, /confirmation link was not delivered.*enter it again/);
  });
});

test("one parent sees the other's number masked, and reads that switching it off sends a last message", () =>
  open({ addresses: [PHONE] }, async (page, state) => {
    await press(page, "Switch off");
    await page.getByText("A last message will be sent there").waitFor();
    assert.equal(await page.innerText("#telling li b"), "+7 ••• ••• •• 67");
    assert.deepEqual(state.posted, []);
    await press(page, "Switch off");
    await page.getByText(CHECK).waitFor();
    assert.deepEqual(state.posted, [{ action: "/erase", number: 2, by }]);
  }));

test("a town without notifications is not asked for addresses", () =>
  visit(PAGE, town(withoutOwnNotifier(false)), async (page) => {
    await settle(page);
    assert.deepEqual(page.sent.filter(({ path }) => path.endsWith("/addresses")), []);
    assert.equal(await page.locator("#telling").count(), 0);
  }, { remembers: FAMILY }));

test("notifications are offered if another gateway has the notifier", () =>
  visit(PAGE, town({ ...notifier().answers, ...withoutOwnNotifier(true) }), (page) => page.locator("#contact-phone").waitFor(), {
    remembers: FAMILY,
  }));

test("a family sees that staff erased its number", () =>
  open({ contact_erased: { at: LOOKS[0].at, by: "staff" } }, (page) => page.getByText("erased your name and telephone number").waitFor()));

test("a notifier that is down is reported, and the section returns with it", () =>
  open({ addresses: [TOLD], failure: refusal(503, "busy") }, async (page, state) => {
    await page.getByText("The notification service is not answering").waitFor();
    state.failure = undefined;
    await press(page, "Try again");
    await page.getByText("was delivered").waitFor();
  }));

test("a proxy's first error for a lost notifier says that changes cannot be confirmed", () =>
  visit(PAGE, town(withoutOwnNotifier(false)), async (page) => {
    await page.route("**/addresses/offered", (route) => route.fulfill({ status: 504, contentType: "text/html", body: "<h1>504</h1>" }));
    await page.route("**/addresses", () => {}); // This request is never answered.
    await page.reload();
    await page.getByText("cannot show your contacts or confirm changes").waitFor();
  }, { remembers: FAMILY }));

test("an iPhone is told how it gets notifications", () => {
  const act = async (page) => {
    await page.addInitScript(() => delete window.PushManager);
    await page.show(PAGE);
    await page.getByText("Add to Home Screen").waitFor();
    assert.equal(await page.locator("#contact-push").count(), 0);
  };
  return open({}, act, { path: BLANK, userAgent: "Mozilla/5.0 (iPhone; CPU iPhone OS 17_0 like Mac OS X)" });
});

test("the success of a confirmation link ends when its address is switched off", () =>
  open({ addresses: [MAIL] }, async (page) => {
    await press(page, "Switch on");
    const said = page.getByText("Notifications are switched on");
    await said.waitFor();
    await page.evaluate(() => (location.hash = "telling"));
    await press(page, "Switch off");
    await press(page, "Switch off");
    await said.waitFor({ state: "detached" });
  }, { path: `/en/n/${NUMBER}#confirm=${tokenOf(1)}` }));

test("after the notifier was down, the same address is saved under the same request id", () =>
  open({}, async (page) => {
    const keys = [];
    await page.route("**/addresses", (route) => {
      const key = route.request().headers()["idempotency-key"];
      return key && keys.push(key) === 1 ? route.fulfill({ status: 504, body: "" }) : route.continue();
    });
    await enter(page, "#contact-mail", "ana@example.kz");
    await page.locator("#telling [data-write=unknown]").waitFor();
    await press(page, "Save contacts");
    await page.getByText("We have sent a link there").waitFor();
    assert.match(keys.join(), /^(\w{32}),\1$/);
  }));

test("a confirmation link needs a press but no code, survives a notifier that is down, and leaves the address bar", () => {
  const act = async (page, state) => {
    await page.getByText("Switch on notifications?").waitFor();
    assert.deepEqual(page.requests.filter((request) => request.method() === "POST"), []);
    await press(page, "Switch on");
    await page.getByText("we do not know whether this is recorded").waitFor();
    assert.equal(await page.getByText("The link did not work").count(), 0);
    state.failure = undefined;
    await press(page, "Try again");
    const said = page.getByText("Notifications are switched on");
    await said.waitFor();
    const { y, height } = await said.boundingBox();
    assert.ok(y >= 0 && y + height <= 640, `a phone shows it at once, not at ${y}`);
    assert.equal(new URL(page.url()).hash, "");
    assert.deepEqual(state.posted.at(-1), { action: "/confirm", token: tokenOf(1), by: undefined });

    state.failure = refusal(404, "not_found"); // The same in a tab that has the page open.
    await page.evaluate((token) => (location.hash = `confirm=${token}`), tokenOf(2));
    await press(page, "Switch on");
    await page.locator(".band > [role=alert]:first-child", { hasText: /did not work.*no longer valid/ }).waitFor();
    await page.evaluate(() => (location.hash = "confirm=abc"));
    await page.getByText("This link is incomplete").waitFor();
  };
  return open({ failure: refusal(503, "busy") }, act, { path: `/en/n/${NUMBER}#confirm=${tokenOf(1)}`, remembers: {} });
});

test("an e-mail's link unsubscribes without the code, but only after a question", () => {
  const act = async (page, state) => {
    await press(page, "Cancel");
    assert.deepEqual(state.posted, []);
    await page.evaluate((token) => (location.hash = `stop=${token}`), tokenOf(1));
    await press(page, "Switch off");
    await page.getByText("This address will get no more notifications.").waitFor();
    assert.deepEqual(state.posted, [{ action: "/unsubscribe", token: tokenOf(1), by: undefined }]);
    assert.equal(new URL(page.url()).hash, "");
  };
  return open({ addresses: [MAIL] }, act, { path: `/en/n/${NUMBER}#stop=${tokenOf(1)}`, remembers: {} });
});

test("a family leaves and erases its name and number in a town that has no way to notify it", () =>
  open({ ways: [] }, async (page, state) => {
    await page.check("#contact-calls");
    assert.match(await page.innerText("#telling"), /clerks can see.*only while your child is referred or being transferred there.*erased when/);
    assert.equal(await page.locator("#telling input").count(), 3);
    await page.fill("#contact-name", CONTACT.name);
    await enter(page, "#contact-phone", CONTACT.phone);
    await press(page, "Erase name and number");
    await page.getByText("Your family erased").waitFor();
    assert.equal(state.contact, null);
  }));

test("a family sees that staff entered its number, and who looked at it", () =>
  open({ contact: { ...CONTACT, by: "staff" }, looks: LOOKS }, async (page) => {
    await page.getByText("Who looked at").click();
    await page.locator("#telling li", { hasText: "Айгөлек" }).waitFor();
    assert.match(await page.innerText("#telling"), /A clerk of the department entered them[^]*Айгөлек\s+today at\s06:30\s+The department\s+20\sNovember/);
  }));

test("each screen of the notifications section is accessible and fits (matrix)", () => {
  const having = (first) => () => notifier(first).answers;
  const click = (selector) => (page) => page.locator(selector).first().click();
  const path = `/n/${NUMBER}#telling`;
  const addresses = [TOLD, { ...PHONE, confirmed: false }, { ...BROWSER, notification: "turn", outcome: "failed" }];
  const answers = town();
  const screens = [
    ["addresses", path, having({ addresses, contact: CONTACT, looks: LOOKS }), click("#telling .plain"), "#telling .notice"],
    ["contact", path, having({}), click("#contact-calls"), "#contact-name"],
    ["stop", `/n/${NUMBER}#stop=${tokenOf(1)}`, having({ failure: refusal(503, "busy") }), null, "#telling .button"],
    ["address", path, having({ ways: ["mail"] }), click("#telling form .button"), "#telling [role=alert]"],
  ];
  return visit(BLANK, answers, (page) => inspectScreens(page, answers, screens), { remembers: FAMILY });
});
