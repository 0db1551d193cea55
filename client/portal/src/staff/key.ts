// SPDX-License-Identifier: Apache-2.0
// The key of this device, by which staff are known: P-256, made here, kept by the browser, and never exported.
import { fromText, sha256, toBase64, toBase64url, toHex, type Bytes } from "../bytes";
import { encode, signedText, type Command } from "../record/record";

/** A key that signs reads and commands: this device's, or an invitation's. */
export interface Key {
  spki: Bytes;
  hash: string; /* SHA-256 of the SPKI, 64 hex digits: R30's key_hash */
  /** The header of a JWS, with the algorithm and the public key. */
  header: { alg: string; jwk: JsonWebKey };
  sign: (text: Bytes) => Promise<Bytes>;
}

export interface DeviceKey extends Key {
  pair: CryptoKeyPair;
}

/** The body of a staff member's write, without what a call adds to it. */
export interface SignedCommand {
  record: string;
  key: string;
  signature: string;
}

const CURVE = { name: "ECDSA", namedCurve: "P-256" };
const SIGNING = { name: "ECDSA", hash: "SHA-256" };

async function describe(pair: CryptoKeyPair): Promise<DeviceKey> {
  const spki = new Uint8Array(await crypto.subtle.exportKey("spki", pair.publicKey));
  const { kty, crv, x, y } = await crypto.subtle.exportKey("jwk", pair.publicKey);
  return {
    pair,
    spki,
    hash: toHex(await sha256(spki)),
    header: { alg: "ES256", jwk: { kty, crv, x, y } },
    sign: async (text) => new Uint8Array(await crypto.subtle.sign(SIGNING, pair.privateKey, text)),
  };
}

export async function makeKey(): Promise<DeviceKey> {
  return describe(await crypto.subtle.generateKey(CURVE, false, ["sign", "verify"]));
}

function settled<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

async function openKeys(mode: IDBTransactionMode): Promise<IDBObjectStore> {
  const opening = indexedDB.open("kezek-staff", 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore("keys");
  return (await settled(opening)).transaction("keys", mode, { durability: "strict" }).objectStore("keys");
}

/** Returns the key that this browser keeps; null if it has none. */
export async function loadKey(): Promise<DeviceKey | null> {
  const pair = (await settled((await openKeys("readonly")).get("device"))) as CryptoKeyPair | undefined;
  return pair ? describe(pair) : null;
}

/** Returns the key that this browser keeps, and first generates it if there is none. The key is read back after its
 * transaction, because a full disk fails only the commit, and because another tab may have stored its key first.
 * Throws: if the browser does not keep the key. */
export async function ensureKey(): Promise<DeviceKey> {
  const known = await loadKey();
  if (known) return known;
  const { pair } = await makeKey();
  (await openKeys("readwrite")).add(pair, "device");
  const kept = await loadKey();
  if (!kept) throw new Error("the browser did not store the key");
  navigator.storage?.persist?.().catch(() => {}); // Firefox asks the user first, and the key is kept already.
  return kept;
}

/** 16 digits of a key's hash, in groups of 4: two people compare them by phone. */
export function digitsOf(hash: string): string {
  const number = BigInt(`0x${hash.slice(0, 32)}`) % 10n ** 16n;
  return String(number)
    .padStart(16, "0")
    .replace(/\d{4}(?=\d)/g, "$& ");
}

/** Returns the header `Authorization` for METHOD, PATH with its query, and the BODY of a POST. NOW is in milliseconds
 * since 1970 UTC. */
export async function authorization(key: Key, method: string, path: string, now: number, body?: string): Promise<string> {
  const part = (value: object) => toBase64url(fromText(JSON.stringify(value)));
  const body_sha256 = body === undefined ? undefined : toBase64url(await sha256(fromText(body)));
  const text = `${part(key.header)}.${part({ method, path, iat: Math.floor(now / 1000), body_sha256 })}`;
  return `Staff ${text}.${toBase64url(await key.sign(fromText(text)))}`;
}

/** Signs COMMAND as ACTOR for the cluster with this id (32 hex digits). REQUEST has 32 hex digits. */
export async function signCommand(
  key: Key,
  command: Command,
  as: { actor: number; cluster: string; request: string; now: number },
): Promise<SignedCommand> {
  const record = encode(command, { actor: as.actor, request: as.request, signed_at: as.now });
  const signature = await key.sign(signedText(record, as.cluster));
  return { record: toBase64(record), key: toBase64(key.spki), signature: toBase64(signature) };
}
