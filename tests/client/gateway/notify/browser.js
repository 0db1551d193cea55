// SPDX-License-Identifier: Apache-2.0
// A browser's side of Web Push, by another implementation of RFC 8188 and 8291. Reads a JSON object from standard input:
// nothing in it makes a key; a key, a message's body and its Authorization are decrypted and checked.
import { createECDH, createPublicKey, verify } from "node:crypto";
import { readFileSync } from "node:fs";
import ece from "../../../../client/portal/node_modules/http_ece/ece.js";

const given = JSON.parse(readFileSync(0, "utf8") || "{}");
const pair = createECDH("prime256v1");

function make() {
  pair.generateKeys();
  return { private: pair.getPrivateKey("base64"), public: pair.getPublicKey("base64") };
}

/** What the server says of itself (RFC 8292), if its signature is right. */
function check(authorization) {
  const [, token, key] = /^vapid t=([\w.-]+),k=([\w-]+)$/.exec(authorization);
  const [head, claims, signature] = token.split(".");
  const point = Buffer.from(key, "base64url");
  const jwk = { kty: "EC", crv: "P-256", x: point.subarray(1, 33).toString("base64url"), y: point.subarray(33).toString("base64url") };
  const isRight = verify("sha256", Buffer.from(`${head}.${claims}`), { key: createPublicKey({ key: jwk, format: "jwk" }), dsaEncoding: "ieee-p1363" },
    Buffer.from(signature, "base64url"));
  return { key: point.toString("base64"), claims: isRight && JSON.parse(Buffer.from(claims, "base64url").toString()) };
}

function read() {
  pair.setPrivateKey(Buffer.from(given.private, "base64"));
  const text = ece.decrypt(Buffer.from(given.body, "base64"), { version: "aes128gcm", privateKey: pair, authSecret: given.secret });
  return { message: JSON.parse(text.toString()), ...check(given.authorization) };
}

console.log(JSON.stringify(given.private ? read() : make()));
