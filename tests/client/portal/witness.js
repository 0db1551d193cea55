// SPDX-License-Identifier: Apache-2.0
/* The key of a mock witness (C2SP tlog-cosignature), for tests/client/portal and tests/acceptance. */
import { createHash, generateKeyPairSync, sign } from "node:crypto";

const COSIGNATURE_KEY_TYPE = 4;

export function bigEndian(number) {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt(number));
  return bytes;
}

/** Returns {name, key, cosign}. cosign(note, time) returns the base64 of a cosignature; TIME is in RFC 3339. */
export function makeWitness(name) {
  const { publicKey, privateKey } = generateKeyPairSync("ed25519");
  const typedKey = Buffer.concat([Buffer.of(COSIGNATURE_KEY_TYPE), publicKey.export({ type: "spki", format: "der" }).subarray(-32)]);
  const keyId = createHash("sha256").update(`${name}\n`).update(typedKey).digest().subarray(0, 4);
  const cosign = (note, time) => {
    const seconds = Math.floor(Date.parse(time) / 1000);
    const signature = sign(null, Buffer.from(`cosignature/v1\ntime ${seconds}\n${note}`), privateKey);
    return Buffer.concat([keyId, bigEndian(seconds), signature]).toString("base64");
  };
  return { name, key: `${name}+${keyId.toString("hex")}+${typedKey.toString("base64")}`, cosign };
}
