// SPDX-License-Identifier: Apache-2.0
/* A bad connection for one write of a page. It holds each attempt until the test says what becomes of it. */
import assert from "node:assert/strict";

import { TIMEOUT_MS } from "../../client/portal/chromium.js";

/** The longest pause after a failed attempt, and the time limit of a silent one, both with a margin. */
const PAUSE_MS = 6_000;
const SILENCE_MS = 25_000;
/** A signature expires after 5 minutes. */
const OUTAGE_MS = 340_000;
/** The gateway keeps the real time, and accepts a clock that is up to 5 minutes wrong. The page's clock therefore
 * starts this early, and stays within that tolerance while the test moves it forward. */
const HEAD_START_MS = 200_000;

/** On these paths, a 503 means that the notifier is down, and the page releases the form instead of repeating. */
const NOTIFIER_PATH = /\d\/(addresses|contacts|decisions)/;

/** Returns a regular expression for the URLs of ROUTE, which is a path of openapi.json without /api/v1/. */
export const patternOf = (route) => new RegExp(`/api/v1/${route.replace(/{\w+}/g, "\\d+")}(\\?|$)`);

/** Returns the request id. A batch has one for each of its entries. */
const idOf = (request) =>
  request.headers()["idempotency-key"] ?? request.postDataJSON().requests?.map((entry) => entry.request).join();

const recordOf = (request) => request.postDataJSON().record;

export class Connection {
  /** The gateway has processed an attempt. */
  hasArrived = false;
  #page;
  #attempts = [];
  #taken = 0;
  #onAttempt;
  #isRepaired = false;
  /** How far the clock must move to cause the next attempt. */
  #delayMs = 0;
  #expiredRecord;

  /** Holds the POST requests of PAGE to ROUTE. The page's clock must be installed. */
  static async open(page, route) {
    const connection = new Connection();
    connection.#page = page;
    await page.clock.setSystemTime(Date.now() - HEAD_START_MS);
    await page.route(patternOf(route), (attempt) => connection.#receive(attempt));
    return connection;
  }

  #receive(attempt) {
    if (this.#isRepaired || attempt.request().method() !== "POST") return attempt.fallback();
    this.#attempts.push(attempt);
    this.#onAttempt?.();
  }

  async #next() {
    const isMissing = () => this.#taken === this.#attempts.length;
    if (isMissing() && this.#delayMs > 0) await this.#page.clock.fastForward(this.#delayMs);
    if (isMissing()) {
      const { promise, resolve, reject } = Promise.withResolvers();
      const timer = setTimeout(reject, TIMEOUT_MS, new Error(`the page does not make attempt ${this.#taken + 1}`));
      this.#onAttempt = resolve;
      await promise.finally(() => clearTimeout(timer));
    }
    const attempt = this.#attempts[this.#taken++];
    const request = attempt.request();
    assert.ok(idOf(request), "the write has no request id");
    const first = this.#attempts[0].request();
    assert.equal(idOf(request), idOf(first), "a repeat has another request id");
    if (this.#expiredRecord) assert.notEqual(recordOf(request), this.#expiredRecord, "the signature has expired");
    else if (!request.url().endsWith("/batch")) assert.equal(request.postData(), first.postData());
    return attempt;
  }

  async #deliver(attempt) {
    const response = await attempt.fetch();
    // A repeat may be refused, for example if the write has ended its author's rights. The page must cope with that.
    assert.ok(this.hasArrived || response.ok(), `${response.status()} ${await response.text()}`);
    this.hasArrived = true;
    return response;
  }

  async #fail(attempt) {
    const isIt = (request) => request === attempt.request();
    await Promise.all([this.#page.waitForEvent("requestfailed", isIt), attempt.abort()]);
    this.#delayMs = PAUSE_MS;
  }

  /** The next attempt fails before it reaches the gateway. */
  async loseRequest() {
    await this.#fail(await this.#next());
  }

  /** The gateway processes the next attempt, which then fails. */
  async loseResponse() {
    const attempt = await this.#next();
    await this.#deliver(attempt);
    await this.#fail(attempt);
  }

  /** The gateway is overloaded, and refuses the next attempt with Retry-After. */
  async overload() {
    const attempt = await this.#next();
    const status = NOTIFIER_PATH.test(attempt.request().url()) ? 429 : 503;
    const response = { status, headers: { "Retry-After": "1" }, json: { type: "busy", title: "Busy", status } };
    const isIt = (request) => request === attempt.request();
    await Promise.all([this.#page.waitForEvent("requestfinished", isIt), attempt.fulfill(response)]);
    this.#delayMs = PAUSE_MS;
  }

  /** Every read fails from now on. Returns a function that ends this, and prompts the page to read again. */
  async loseReads() {
    let isOver = false;
    await this.#page.route("**/api/v1/**", (route) => {
      const isWrite = route.request().method() === "POST" && idOf(route.request());
      return isOver || isWrite ? route.fallback() : route.abort();
    });
    return () => {
      isOver = true;
      return this.#page.evaluate(() => {
        dispatchEvent(new Event("online"));
        document.dispatchEvent(new Event("visibilitychange"));
      });
    };
  }

  /** The next attempt neither arrives nor fails. */
  async hang() {
    await this.#next();
    this.#delayMs = SILENCE_MS;
  }

  /** The gateway processes the next attempt. Returns a function that passes its response on to the page. */
  async delayResponse() {
    const attempt = await this.#next();
    const response = await this.#deliver(attempt);
    this.#delayMs = SILENCE_MS;
    return () => {
      this.#isRepaired = true;
      return attempt.fulfill({ response });
    };
  }

  /** If the write is a signed record, no attempt is made until its signature has expired. Returns whether it is one.
   * A batch does not count, because it is signed again for each attempt. */
  async outlastSignature() {
    this.#expiredRecord = recordOf(this.#attempts[0].request());
    if (!this.#expiredRecord) return false;
    this.#taken = this.#attempts.length;
    this.#delayMs = 0;
    await this.#page.clock.fastForward(OUTAGE_MS);
    return true;
  }

  /** The next attempt is answered, and so are the form's further writes. */
  async answer() {
    const respond = await this.delayResponse();
    await respond();
  }
}
