// SPDX-License-Identifier: Apache-2.0
/* Opens emulated devices, and saves and restores their storage as JSON, which does not depend on Chromium's version.
 *
 * A storage is {local: {NAME: TEXT}, databases: [{name, version, stores: [{name, keyPath, keys, values}]}]}. A
 * CryptoKey in a value is {cryptoKey: {jwk, algorithm, usages}}. Session storage and the cache of pages are omitted,
 * because they do not outlast a tab or an upgrade. */
import assert from "node:assert/strict";

import { launchBrowser, openPhone, settle } from "../client/portal/chromium.js";

/** A document of the portal's origin that runs no script. */
const BLANK = "/icon.svg";

/** Runs in each page, so that the keys that the portal generates can be saved. */
function makeKeysExtractable() {
  if (!isSecureContext) return;
  const { generateKey } = SubtleCrypto.prototype;
  SubtleCrypto.prototype.generateKey = function (algorithm, _, usages) {
    return generateKey.call(this, algorithm, true, usages);
  };
}

/** Runs in the page. */
async function readStorage() {
  const resultOf = (request) =>
    new Promise((resolve, reject) => {
      request.onsuccess = () => resolve(request.result);
      request.onerror = () => reject(request.error);
    });
  async function encode(value) {
    if (value instanceof CryptoKey) {
      const { algorithm, usages } = value;
      return { cryptoKey: { jwk: await crypto.subtle.exportKey("jwk", value), algorithm, usages } };
    }
    if (Array.isArray(value)) return Promise.all(value.map(encode));
    if (typeof value !== "object" || value === null) return value;
    if (value.constructor !== Object) throw new Error(`cannot save a ${value.constructor.name} as JSON`);
    for (const name of Object.keys(value)) value[name] = await encode(value[name]);
    return value;
  }
  const databases = [];
  for (const { name, version } of await indexedDB.databases()) {
    const database = await resultOf(indexedDB.open(name));
    const stores = [];
    for (const name of database.objectStoreNames) {
      const store = database.transaction(name).objectStore(name);
      const [keys, values] = await Promise.all([resultOf(store.getAllKeys()), resultOf(store.getAll())]);
      stores.push({ name, keyPath: store.keyPath, keys, values: await encode(values) });
    }
    databases.push({ name, version, stores });
  }
  return { local: { ...localStorage }, databases };
}

/** Runs in the page. A private key is not extractable, as the portal made it. */
async function writeStorage({ local, databases }) {
  async function decode(value) {
    if (typeof value !== "object" || value === null) return value;
    if (value.cryptoKey) {
      const { jwk, algorithm, usages } = value.cryptoKey;
      return crypto.subtle.importKey("jwk", jwk, algorithm, !jwk.d, usages);
    }
    for (const name of Object.keys(value)) value[name] = await decode(value[name]);
    return value;
  }
  Object.assign(localStorage, local);
  for (const { name, version, stores } of await decode(databases)) {
    const opening = indexedDB.open(name, version);
    opening.onupgradeneeded = () => {
      for (const { name, keyPath, keys, values } of stores) {
        const store = opening.result.createObjectStore(name, { keyPath });
        values.forEach((value, i) => store.put(value, keyPath ? undefined : keys[i]));
      }
    };
    await new Promise((resolve, reject) => Object.assign(opening, { onsuccess: resolve, onerror: reject }));
    opening.result.close();
  }
}

/** Calls each of the SCENES with a page of a device of its own. The page's `show` opens a path of the portal at URL.
 * Returns the scenes' results by name. */
async function playScenes(url, scenes, play) {
  const browser = await launchBrowser();
  const results = {};
  try {
    for (const [name, scene] of Object.entries(scenes)) {
      const page = await openPhone(browser, { baseURL: url });
      page.show = (path) => page.goto(path).then(() => settle(page));
      try {
        results[name] = await play(page, scene, name);
        assert.deepEqual(page.faults, []);
      } catch (error) {
        console.error(`The device "${name}" shows ${page.url()}:\n${await page.locator(":root").textContent()}`);
        throw error;
      }
      await page.context().close();
    }
  } finally {
    await browser.close();
  }
  return results;
}

/** Plays each scene on a new device. Returns by name what the scene returned (`expected`), and the `storage`. */
export const freezeDevices = (url, scenes) =>
  playScenes(url, scenes, async (page, scene) => {
    await page.addInitScript(makeKeysExtractable);
    const expected = await scene(page);
    await page.goto(BLANK);
    return { expected, storage: await page.evaluate(readStorage) };
  });

/** Restores each device that freezeDevices() returned, and calls the check of its name with the page and `expected`. */
export const openDevices = (url, frozen, checks) =>
  playScenes(url, frozen, async (page, { expected, storage }, name) => {
    await page.goto(BLANK);
    await page.evaluate(writeStorage, storage);
    await checks[name](page, expected);
  });
