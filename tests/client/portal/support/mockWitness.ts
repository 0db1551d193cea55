// SPDX-License-Identifier: Apache-2.0
// For the tests: witnesses, and the links to what they cosigned.
import { type Bytes, fromHex, fromText, join, sha256, toBase64, toHex } from "../../../../client/portal/src/bytes";
import { growthProof } from "../../../../client/portal/src/proof/merkle";
import { makeNode, rootOf } from "./tree";

export const ORIGIN = "kezek.example.kz";
export const SECONDS = 1_795_525_320n; /* 2026-11-24T18:02:00+05:00 */

export interface MockWitness {
  name: string;
  key: string;
  /** Returns the line of a link. */
  cosign: (note: string, seconds: bigint) => Promise<string>;
}

function bigEndian(number: bigint): Bytes {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigUint64(0, number);
  return bytes;
}

export async function makeWitness(name: string): Promise<MockWitness> {
  const { key, sign } = await makeNode(0);
  const typedKey = join(Uint8Array.of(4), fromHex(key));
  const keyId = (await sha256(join(fromText(`${name}\n`), typedKey))).slice(0, 4);
  const cosign = async (note: string, seconds: bigint): Promise<string> => {
    const signature = await sign(`cosignature/v1\ntime ${seconds}\n${note}`);
    return `— kezek/cosignature/${name} ${toBase64(join(keyId, bigEndian(seconds), signature))}`;
  };
  return { name, key: `${name}+${toHex(keyId)}+${toBase64(typedKey)}`, cosign };
}

/** Returns the lines of the link from the first AT of LEAVES to all of them. */
export async function makeLink(leaves: Bytes[], at: number, witnesses: MockWitness[], origin = ORIGIN, seconds = SECONDS): Promise<string[]> {
  const root = await rootOf(leaves);
  const proof = await growthProof(at, leaves.length, (level, index) => rootOf(leaves.slice(index << level, (index + 1) << level)));
  const note = `${origin}\n${leaves.length}\n${toBase64(root)}\n`;
  return [
    `— kezek/witnessed/${origin} ${toBase64(join(bigEndian(BigInt(leaves.length)), root, ...proof))}`,
    ...(await Promise.all(witnesses.map((witness) => witness.cosign(note, seconds)))),
  ];
}
