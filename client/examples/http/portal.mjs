#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/* A small portal that takes a family from its application to its place, through Kezek's HTTP API. It needs Node 18 or
 * later, and no packages. */
import { createHash, createPrivateKey, createPublicKey, randomBytes, sign } from "node:crypto";
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

const USAGE = `usage: portal.mjs apply FILE TERRITORY BIRTH_YEAR IIN   Apply. It is safe to repeat this.
       portal.mjs wish FILE [KINDERGARTEN...]           Name up to five, best first.
       portal.mjs claim FILE KINDERGARTEN               Take a place when called.
       portal.mjs follow FILE                           Print the family's news.
       portal.mjs report BIRTH_YEAR PLACES              Report free places, as a kindergarten.
FILE stores one family. KEZEK_PORTAL is the gateway's URL. KEZEK_KEY names the partner's key, which is optional, or the
kindergarten's key for \`report\`.`;
const PORTAL = process.env.KEZEK_PORTAL?.replace(/\/+$/, "") ?? "http://127.0.0.1:8080";
const DAMM = ["0317598642", "7092154863", "4206871359", "1750983426", "6123045978",
  "3674209581", "5869720134", "8945362017", "9438617205", "2581436790"];
const VACANCY = 14, SIGNED = 2; // docs/reference/ledger-format.md
const YEARS = [2000, 2199], PLACES = [-(2 ** 31), 2 ** 31 - 1];

/**
 * @typedef {{request: string, code: string, secret_hash: string, told: string[], status: string,
 *            application?: number}} Family
 * @typedef {{body?: object, code?: string, request?: string, asStaff?: boolean}} Options
 */

/** @type {(text: string) => never} */
function stop(text) {
  console.error(text);
  process.exit(1);
}

/** @type {(text: string, low?: number, high?: number) => number} */
function number(text, low = 1, high = 2 ** 32 - 1) {
  const value = /^-?\d+$/.test(text) ? Number(text) : NaN;
  return value >= low && value <= high ? value : stop(`"${text}" must be a whole number from ${low} to ${high}.`);
}

// ---- Requests ----

/** @type {(path: string) => import("node:crypto").KeyObject} */
function readKey(path) {
  try {
    return createPrivateKey(readFileSync(path));
  } catch {
    return stop(`${path} is not a readable private key. Set KEZEK_KEY to the key's file.`);
  }
}

const KEY = process.env.KEZEK_KEY ? readKey(process.env.KEZEK_KEY) : undefined;

/**
 * Returns the token for one request, which is valid for 5 minutes. It covers the exact body of a POST.
 * @type {(method: string, path: string, body?: string) => string}
 */
function token(method, path, body) {
  const header = { alg: "EdDSA", jwk: createPublicKey(KEY).export({ format: "jwk" }) };
  const payload = { method, path, iat: Math.floor(Date.now() / 1000) };
  if (body !== undefined) payload.body_sha256 = createHash("sha256").update(body).digest("base64url");
  const text = [header, payload].map(part => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `${text}.${sign(null, Buffer.from(text), KEY).toString("base64url")}`;
}

/**
 * Sends one request, which is a POST if it has a body.
 * @type {(endpoint: string, options: Options, signal: AbortSignal) => Promise<Response>}
 */
function send(endpoint, { body, code, request, asStaff }, signal) {
  const path = `/api/v1/${endpoint}`, method = body ? "POST" : "GET", text = body && JSON.stringify(body);
  const headers = { "Accept-Language": "en" };
  if (body) Object.assign(headers, { "Content-Type": "application/json", "Idempotency-Key": request });
  if (code) headers.Authorization = `Receipt ${code}`;
  if (asStaff) headers.Authorization = `Staff ${token(method, path, text)}`;
  else if (KEY) headers["Kezek-Partner"] = token(method, path, text);
  return fetch(PORTAL + path, { method, headers, body: text, signal });
}

/**
 * Sends a request until its outcome is final. All attempts have one request id, so it is executed only once.
 * @type {(endpoint: string, options?: Options) => Promise<any>}
 */
async function call(endpoint, options) {
  options = { request: randomBytes(16).toString("hex"), ...options };
  for (;;) {
    let delayS = 1;
    try {
      const response = await send(endpoint, options, AbortSignal.timeout(30_000));
      delayS = Number(response.headers.get("Retry-After") ?? 1);
      if (![429, 502, 503, 504].includes(response.status) || delayS > 60) {
        if (!response.headers.get("Content-Type")?.includes("json")) {
          stop(`${PORTAL} sent status ${response.status} without JSON. Set KEZEK_PORTAL to the gateway's URL.`);
        }
        if (response.ok) return await response.json();
        const { title, type, detail = "" } = await response.json();
        stop(`${title} (${type}: ${detail})`);
      }
      console.error(`will retry ${PORTAL}: status ${response.status}`);
    } catch (error) {
      console.error(`will retry ${PORTAL}: ${error.cause ?? error}`);
    }
    await sleep(1000 * (delayS + Math.random()));
  }
}

// ---- The family's file. A real portal would use its database. ----

/**
 * Replaces the file atomically. Only its owner can read it, because it holds the family code.
 * @type {(path: string, family: Family) => void}
 */
function save(path, family) {
  const temporary = `${path}.${process.pid}`, file = openSync(temporary, "w", 0o600);
  writeFileSync(file, JSON.stringify(family));
  fsyncSync(file);
  closeSync(file);
  renameSync(temporary, path);
}

/** @type {(path: string) => Family | undefined} */
function load(path) {
  if (!existsSync(path)) return undefined;
  const text = readFileSync(path, "utf8");
  try {
    const family = JSON.parse(text);
    if (family?.secret_hash) return family;
  } catch {
    // The file is not JSON.
  }
  return stop(`${path}: this file was not written by \`apply\`; use a new file`);
}

/** @type {(path: string) => Family} */
function loadApplicant(path) {
  const family = load(path);
  if (!family?.application) stop(`${path}: this family has no application; check the path, or run \`apply\``);
  return family;
}

// ---- The family's actions ----

/** @type {() => Family} */
function newFamily() {
  const secret = randomBytes(16);
  const digits = BigInt(`0x${secret.toString("hex")}`).toString().padStart(39, "0");
  const check = [...digits].reduce((row, digit) => Number(DAMM[row][digit]), 0);
  const secret_hash = createHash("sha256").update(secret).digest("hex");
  return { request: randomBytes(16).toString("hex"), code: digits + check, secret_hash, told: [], status: "" };
}

/**
 * A refusal uses up the request id, so the corrected application needs a new one.
 * @type {(request: string) => Promise<boolean>}
 */
async function wasRefused(request) {
  try {
    const response = await send(`requests/${request}`, {}, AbortSignal.timeout(30_000));
    return response.ok && (await response.json()).result !== "ok";
  } catch {
    return false; // It is always safe to keep the id.
  }
}

/**
 * The gateway refuses an application for a closed territory or birth year.
 * @type {(path: string, territory: string, birthYear: string, iin: string) => Promise<void>}
 */
async function apply(path, territory, birthYear, iin) {
  const family = load(path) ?? newFamily();
  if (await wasRefused(family.request)) family.request = randomBytes(16).toString("hex");
  save(path, family); // A run after a crash then sends the same request.
  const { request, secret_hash } = family;
  const birth_year = number(birthYear, ...YEARS);
  const body = { territory: number(territory), birth_year, kind: "ordinary", iin, secret_hash };
  family.application = (await call("applications", { body, request })).application;
  save(path, family);
  console.log(`Your application has the number ${family.application}. Please keep its code: ${family.code}`);
}

/** @type {(path: string, ...kindergartens: string[]) => Promise<void>} */
async function wish(path, ...kindergartens) {
  const { application, code } = loadApplicant(path);
  const body = { kindergartens: kindergartens.map(text => number(text)) };
  await call(`applications/${application}/wish`, { body, code });
  console.log(`Your list of kindergartens is ${kindergartens.length > 0 ? "saved" : "now empty"}.`);
}

/** @type {(path: string, kindergarten: string) => Promise<void>} */
async function claim(path, kindergarten) {
  const { application, code } = loadApplicant(path);
  await call(`applications/${application}/claim`, { body: { kindergartens: [number(kindergarten)] }, code });
  console.log("The place is reserved for your child.");
}

// ---- The family's news ----

/**
 * Yields whenever the application may have changed. A transfer causes no event, but `alive` comes every 15 s.
 * @type {(application: number) => AsyncGenerator<void>}
 */
async function* wakeUps(application) {
  for (;;) {
    yield;
    const stream = new AbortController(), silence = setTimeout(() => stream.abort(), 30_000);
    try {
      const response = await send(`events?application=${application}`, {}, stream.signal);
      const reader = response.body.getReader();
      while (response.ok && !(await reader.read()).done) {
        silence.refresh();
        yield;
      }
    } catch {
      // The connection was lost.
    } finally {
      clearTimeout(silence);
      stream.abort();
    }
    await sleep(10_000); // The stream was closed or refused, so poll until it opens again.
  }
}

/** @type {(child: any) => string} */
function describe({ state, position, last_day, family }) {
  const { transfer } = family;
  const place = (at, day) => `Kindergarten ${at} has a place for your child. Please bring the documents by ${day}.`;
  if (state === "waiting") return `Your child is number ${position} in the queue.`;
  if (state === "called") return `Please choose a kindergarten by ${last_day}.`;
  // When places go by wishes, this can follow "waiting" directly.
  if (state === "referred") return place(family.kindergarten, family.last_day);
  if (transfer && !transfer.confirmed) return place(transfer.destination, transfer.last_day);
  if (transfer) return "Your documents are accepted. Please wait for the transfer.";
  if (family.attends) return `Your child is enrolled in kindergarten ${family.attends}.`;
  return `Your application is ${state}.`;
}

/**
 * Prints the events that the family has not heard of, including those while this program was not running.
 * @type {(family: Family, sentences: Record<string, string>) => Promise<void>}
 */
async function tellHistory({ application, code, told }, sentences) {
  const { days } = await call(`applications/${application}/changes?from=all&causes=3`, { code });
  for (const { date, moves } of days.reverse()) {
    for (const move of moves) {
      const event = `${date} ${move.cause} ${move.last_index}`, values = { ...move, n: move.count };
      if (!move.cause.startsWith("own_") || told.includes(event)) continue;
      console.log(`${date}: ${sentences[move.cause].replace(/\{(\w+)\}/g, (_, name) => values[name])}.`);
      told.push(event);
    }
  }
}

/**
 * Tells the family before it saves its progress, so a crash can repeat news but not lose it.
 * @type {(path: string) => Promise<void>}
 */
async function follow(path) {
  const family = loadApplicant(path), sentences = (await call("sentences")).cause;
  for (const changes = wakeUps(family.application); await changes.next();) {
    await tellHistory(family, sentences);
    const child = await call(`applications/${family.application}`, { code: family.code });
    if (describe(child) !== family.status) console.log(family.status = describe(child));
    save(path, family);
    if (child.state === "withdrawn" || (child.state === "enrolled" && !child.family.wishes?.length)) {
      await changes.return();
      return;
    }
  }
}

// ---- A staff command ----

/**
 * Staff sign the ledger's record itself.
 * @type {(birthYear: string, places: string) => Promise<void>}
 */
async function report(birthYear, places) {
  if (!KEY) stop("This command needs a key. Set KEZEK_KEY to its file.");
  const staff = await call("staff", { asStaff: true });
  const actor = staff.actors.find(({ role }) => role === "kindergarten")
    ?? stop("KEZEK_KEY is not the key of a kindergarten.");
  const request = randomBytes(16);
  const record = Buffer.alloc(43);
  record.set([2, VACANCY, SIGNED, 0]);
  record.writeBigInt64LE(BigInt(staff.clock), 4);
  record.set(request, 12);
  record.writeUInt32LE(actor.number, 28);
  record.writeUInt32LE(actor.kindergarten, 32);
  record.writeUInt16LE(number(birthYear, ...YEARS), 36);
  record.writeInt32LE(number(places, ...PLACES), 39); // Byte 38 is 0 for the ordinary queue.
  const text = Buffer.concat([Buffer.from("kezek command v1\n"), Buffer.from(staff.cluster, "hex"), record]);
  const body = {
    record: record.toString("base64"),
    key: createPublicKey(KEY).export({ type: "spki", format: "der" }).toString("base64"),
    signature: sign(null, text, KEY).toString("base64"),
  };
  const own = await call("vacancies", { body, request: request.toString("hex"), asStaff: true });
  const free = own.places.reduce((sum, each) => sum + each.free, 0);
  console.log(`Free places in kindergarten ${own.kindergarten}: ${free}`);
}

const [name, ...words] = process.argv.slice(2);
const command = [apply, wish, claim, follow, report].find(each => each.name === name);
if (!command || words.length < command.length || (words.length > command.length && command !== wish)) stop(USAGE);
if (!/^https?:\/\//.test(PORTAL)) stop(`Set KEZEK_PORTAL to a URL that begins with http:// or https://, not "${PORTAL}".`);
await command(...words).catch(error => stop(`portal.mjs: ${error.message}`));
