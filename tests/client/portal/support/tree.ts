// SPDX-License-Identifier: Apache-2.0
// For the tests: a whole tree in memory, its proofs by the definitions of RFC 6962, and signed checkpoints.
import { fromText, join, sha256, toBase64, toHex, type Bytes } from "../../../../client/portal/src/bytes";
import { hashLeaf, hashNode } from "../../../../client/portal/src/proof/merkle";

export const CLUSTER = "9f1c27d05ab84e3396107be2d41f08ac";

const split = (count: number) => 2 ** Math.floor(Math.log2(count - 1));

export async function rootOf(leaves: Bytes[]): Promise<Bytes> {
  if (leaves.length === 0) return sha256(new Uint8Array());
  if (leaves.length === 1) return hashLeaf(leaves[0]!);
  const middle = split(leaves.length);
  return hashNode(await rootOf(leaves.slice(0, middle)), await rootOf(leaves.slice(middle)));
}

export async function pathOf(index: number, leaves: Bytes[]): Promise<Bytes[]> {
  if (leaves.length === 1) return [];
  const middle = split(leaves.length);
  return index < middle
    ? [...(await pathOf(index, leaves.slice(0, middle))), await rootOf(leaves.slice(middle))]
    : [...(await pathOf(index - middle, leaves.slice(middle))), await rootOf(leaves.slice(0, middle))];
}

export interface Node {
  id: number;
  key: string;
  sign: (text: string) => Promise<Bytes>;
}

export async function makeNode(id: number): Promise<Node> {
  const pair = (await crypto.subtle.generateKey("Ed25519", true, ["sign", "verify"])) as CryptoKeyPair;
  const key = new Uint8Array(await crypto.subtle.exportKey("raw", pair.publicKey));
  return {
    id,
    key: toHex(key),
    sign: async (text) => new Uint8Array(await crypto.subtle.sign("Ed25519", pair.privateKey, fromText(text))),
  };
}

async function signatureLine(node: Node, text: string): Promise<string> {
  const [name] = text.split("\n");
  const key = Uint8Array.from(node.key.match(/../g)!, (digits) => parseInt(digits, 16));
  const hint = (await sha256(join(fromText(`${name}\n`), Uint8Array.of(1), key))).slice(0, 4);
  return `— ${name} ${toBase64(join(hint, await node.sign(text)))}\n`;
}

/** The signed checkpoint of a ledger with these leaves and, if given, this tree of queues. */
export async function makeCheckpoint(leaves: Bytes[], nodes: Node[], queues?: Bytes[], cluster = CLUSTER): Promise<string> {
  const text =
    `kezek/${cluster}\n${leaves.length}\n${toBase64(await rootOf(leaves))}\n` +
    `state 3 ${"00".repeat(16)} ${"11".repeat(32)}\n` +
    (queues ? `positions ${queues.length} ${toBase64(await rootOf(queues))}\n` : "");
  return `${text}\n${(await Promise.all(nodes.map((node) => signatureLine(node, text)))).join("")}`;
}

export function numberLeaf(number: number): Bytes {
  const leaf = new Uint8Array(8);
  new DataView(leaf.buffer).setBigUint64(0, BigInt(number), true);
  return leaf;
}

export async function queueLeaf(territory: number, birth_year: number, kind: number, list: Bytes[]): Promise<Bytes> {
  const leaf = new Uint8Array(48);
  const view = new DataView(leaf.buffer);
  view.setUint32(0, territory, true);
  view.setUint16(4, birth_year, true);
  view.setUint8(6, kind);
  view.setBigUint64(8, BigInt(list.length), true);
  leaf.set(await rootOf(list), 16);
  return leaf;
}
