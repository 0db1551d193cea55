#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/* A portal of one's own, in JavaScript: what a company does over Kezek's HTTP interface.
 *
 *     portal.mjs apply TERRITORY BIRTH_YEAR IIN     enters a child, and draws the family's code
 *     portal.mjs show NUMBER                        says where it stands
 *     portal.mjs listen NUMBER                      waits for its turn
 *     portal.mjs claim NUMBER CODE KINDERGARTEN     takes a place
 *     portal.mjs report BIRTH_YEAR PLACES           a kindergarten's staff report free places, signed
 *
 * KEZEK_PORTAL is the portal's address. KEZEK_KEY is the file of a key, which `kezek --key FILE key show` makes: for
 * `apply` the company's, for `report` that of the member of staff. Node 18 or later; no packages. */
import { createHash, createPrivateKey, createPublicKey, randomBytes, sign } from "node:crypto";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

const PORTAL = process.env.KEZEK_PORTAL ?? "http://127.0.0.1:8080";
const DAMM = ["0317598642", "7092154863", "4206871359", "1750983426", "6123045978",
  "3674209581", "5869720134", "8945362017", "9438617205", "2581436790"];
const VACANCY = 14, SIGNED = 2; // docs/reference/ledger-format.md

function stop(text) {
  console.error(text);
  process.exit(1);
}

/** The key of KEZEK_KEY; undefined without one. */
function readKey() {
  if (!process.env.KEZEK_KEY) return undefined;
  const own = createPrivateKey(readFileSync(process.env.KEZEK_KEY));
  const open = createPublicKey(own);
  return { own, der: open.export({ type: "spki", format: "der" }), x: open.export({ format: "jwk" }).x };
}

/** Returns the token for one request, which is valid for 5 minutes. It covers the exact body of a POST. */
function signedLine(key, method, path, body) {
  const header = { alg: "EdDSA", jwk: { kty: "OKP", crv: "Ed25519", x: key.x } };
  const payload = { method, path, iat: Math.floor(Date.now() / 1000) };
  if (body !== undefined) payload.body_sha256 = createHash("sha256").update(body).digest("base64url");
  const text = [header, payload].map(part => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `${text}.${sign(null, Buffer.from(text), key.own).toString("base64url")}`;
}

/** Asks the portal. Without an answer it asks again with the same key, and the portal acts on each key once. */
async function call(method, path, body, headers = {}, request = randomBytes(16).toString("hex")) {
  const options = {
    method, body: body && JSON.stringify(body),
    headers: { "Accept-Language": "en", "Content-Type": "application/json", "Idempotency-Key": request, ...headers },
  };
  for (let tries = 0; tries < 20; tries++) {
    const answer = await fetch(PORTAL + path, { ...options, signal: AbortSignal.timeout(30_000) }).catch(() => undefined);
    if (answer?.ok) return answer.json();
    if (answer && ![502, 503, 504].includes(answer.status)) {
      const { title, type, detail = "" } = await answer.json();
      stop(`${title} (${type}: ${detail})`);
    }
    await sleep(1000 * Number(answer?.headers.get("Retry-After") ?? 1));
  }
  return stop("no answer from the portal");
}

/** A family's code, and what the queue keeps of it. */
function drawCode() {
  const bytes = randomBytes(16);
  const digits = BigInt(`0x${bytes.toString("hex")}`).toString().padStart(39, "0");
  const check = [...digits].reduce((row, digit) => Number(DAMM[row][digit]), 0);
  return { code: digits + check, secret_hash: createHash("sha256").update(bytes).digest("hex") };
}

async function apply(territory, birthYear, iin) {
  const { code, secret_hash } = drawCode();
  const path = "/api/v1/applications";
  const key = readKey();
  const child = { territory: Number(territory), birth_year: Number(birthYear), kind: "ordinary", iin, secret_hash };
  const company = key && { "Kezek-Partner": signedLine(key, "POST", path, JSON.stringify(child)) };
  const { application, position } = await call("POST", path, child, company);
  console.log(`application ${application}, position ${position}, code ${code}`);
}

async function show(number) {
  const { state, position } = await call("GET", `/api/v1/applications/${number}`);
  console.log(`application ${number} is ${state}, position ${position}`);
}

/** Reads the lines of a stream of events; they end with its connection. */
async function* readLines(path) {
  const answer = await fetch(PORTAL + path);
  let text = "";
  for await (const piece of answer.body.pipeThrough(new TextDecoderStream())) {
    const lines = (text + piece).split("\n");
    text = lines.pop();
    yield* lines;
  }
}

async function listen(number) {
  await call("GET", `/api/v1/applications/${number}`); // ends if there is none
  for (;;) { // a connection may end at any time; the next one tells the present state again
    try {
      for await (const line of readLines(`/api/v1/events?application=${number}`)) {
        const child = line.startsWith("data: {") ? JSON.parse(line.slice(6)) : {};
        if (child.state !== "called") continue;
        console.log(`application ${number} is called, until ${child.last_day}`);
        process.exit();
      }
    } catch { /* lost */ }
    await sleep(1000);
  }
}

async function claim(number, code, kindergarten) {
  const path = `/api/v1/applications/${number}/claim`;
  const taken = await call("POST", path, { kindergartens: [Number(kindergarten)] }, { Authorization: `Receipt ${code}` });
  console.log(`kindergarten ${taken.kindergarten}, papers until ${taken.last_day}`);
}

async function report(birthYear, places) {
  const key = readKey() ?? stop("KEZEK_KEY is missing");
  const staff = await call("GET", "/api/v1/staff", undefined, { Authorization: `Staff ${signedLine(key, "GET", "/api/v1/staff")}` });
  const actor = staff.actors.find(({ role }) => role === "kindergarten") ?? stop("the key is no kindergarten's");
  const request = randomBytes(16);
  const record = Buffer.alloc(43);
  record.set([2, VACANCY, SIGNED, 0]);
  record.writeBigInt64LE(BigInt(staff.clock), 4);
  record.set(request, 12);
  record.writeUInt32LE(actor.number, 28);
  record.writeUInt32LE(actor.kindergarten, 32);
  record.writeUInt16LE(Number(birthYear), 36);
  record.writeInt32LE(Number(places), 39); // 38: 0, an ordinary queue
  const text = Buffer.concat([Buffer.from("kezek command v1\n"), Buffer.from(staff.cluster, "hex"), record]);
  const body = { record: record.toString("base64"), key: key.der.toString("base64"), signature: sign(null, text, key.own).toString("base64") };
  const own = await call("POST", "/api/v1/vacancies", body, {}, request.toString("hex"));
  console.log(`kindergarten ${own.kindergarten}: ${own.places.reduce((sum, { free }) => sum + free, 0)} free`);
}

const [name, ...words] = process.argv.slice(2);
const commands = { apply, show, listen, claim, report };
await (commands[name] ?? (() => stop(`usage: portal.mjs ${Object.keys(commands).join("|")} …; the file says more`)))(...words);
