#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/* What a client generated from openapi.json lacks: a request's token, a family code, and a kindergarten's record. It
 * needs Node 18 or later, and no packages. Each command prints JSON, and sends nothing. */
import { createHash, createPrivateKey, createPublicKey, randomBytes, sign } from "node:crypto";
import { readFileSync } from "node:fs";

const USAGE = `usage: signing.mjs code
       signing.mjs token KEY_FILE METHOD PATH [BODY]
       signing.mjs vacancy KEY_FILE CLUSTER CLOCK REQUEST_ID ACTOR KINDERGARTEN BIRTH_YEAR PLACES`;
const DAMM = ["0317598642", "7092154863", "4206871359", "1750983426", "6123045978",
  "3674209581", "5869720134", "8945362017", "9438617205", "2581436790"];

/** @typedef {import("node:crypto").KeyObject} Key An Ed25519 private key. */

/**
 * Returns the code that the family keeps, and its hash, which goes into the application.
 * @type {() => {code: string, secret_hash: string}}
 */
function newFamilyCode() {
  const secret = randomBytes(16);
  const digits = BigInt(`0x${secret.toString("hex")}`).toString().padStart(39, "0");
  const check = [...digits].reduce((row, digit) => Number(DAMM[row][digit]), 0);
  return { code: digits + check, secret_hash: createHash("sha256").update(secret).digest("hex") };
}

/**
 * Returns the token for `Kezek-Partner: TOKEN` or `Authorization: Staff TOKEN`. PATH includes the query, and PATH and
 * BODY must be exactly what is sent.
 * @type {(key: Key, method: string, path: string, body?: string) => string}
 */
function token(key, method, path, body) {
  const header = { alg: "EdDSA", jwk: createPublicKey(key).export({ format: "jwk" }) };
  const payload = { method, path, iat: Math.floor(Date.now() / 1000) };
  if (body !== undefined) payload.body_sha256 = createHash("sha256").update(body).digest("base64url");
  const text = [header, payload].map(part => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `${text}.${sign(null, Buffer.from(text), key).toString("base64url")}`;
}

/**
 * Returns the body of POST /api/v1/vacancies, for the ordinary queue. CLUSTER, CLOCK and ACTOR come from
 * GET /api/v1/staff. The schema `KindergartenRecord` gives the layout, and that of the other two records.
 * @type {(key: Key, cluster: string, clock: number, requestId: string, actor: number, kindergarten: number,
 *         birthYear: number, places: number) => object}
 */
function vacancy(key, cluster, clock, requestId, actor, kindergarten, birthYear, places) {
  const record = Buffer.alloc(43);
  record.set([2, 14, 2, 0]);
  record.writeBigInt64LE(BigInt(clock), 4);
  record.write(requestId, 12, 16, "hex");
  record.writeUInt32LE(actor, 28);
  record.writeUInt32LE(kindergarten, 32);
  record.writeUInt16LE(birthYear, 36);
  record.writeInt32LE(places, 39);
  const message = Buffer.concat([Buffer.from("kezek command v1\n"), Buffer.from(cluster, "hex"), record]);
  return {
    record: record.toString("base64"),
    key: createPublicKey(key).export({ type: "spki", format: "der" }).toString("base64"),
    signature: sign(null, message, key).toString("base64"),
  };
}

const [command, keyFile, ...words] = process.argv.slice(2);
if (command === "code") {
  console.log(JSON.stringify(newFamilyCode()));
} else if (command === "token" && [2, 3].includes(words.length)) {
  console.log(JSON.stringify(token(createPrivateKey(readFileSync(keyFile)), ...words)));
} else if (command === "vacancy" && words.length === 7) {
  const [cluster, clock, requestId, ...numbers] = words, key = createPrivateKey(readFileSync(keyFile));
  const integer = (/** @type {string} */ text) => Number(BigInt(text));
  console.log(JSON.stringify(vacancy(key, cluster, integer(clock), requestId, ...numbers.map(integer))));
} else {
  console.error(USAGE);
  process.exitCode = 2;
}
