// SPDX-License-Identifier: Apache-2.0
// Reads hashes of the ledger's tree from its tiles (C2SP tlog-tiles): 256 hashes a tile, the last one partial.
import { type Bytes } from "../bytes";
import { hashNode, type ReadNode } from "./merkle";

const HEIGHT = 8;
export const WIDTH = 2 ** HEIGHT;
const HASH_SIZE = 32;

/** "x001/x234/067" for 1234067: three digits a folder. */
function numberPath(number: number): string {
  const groups = [String(number % 1000).padStart(3, "0")];
  for (let rest = Math.floor(number / 1000); rest > 0; rest = Math.floor(rest / 1000))
    groups.unshift("x" + String(rest % 1000).padStart(3, "0"));
  return groups.join("/");
}

/** Returns the path of a tile with WIDTH hashes of a row, or with that many entries. */
export function tilePath(row: number | "entries", tile: number, width: number): string {
  return `/tile/${row}/${numberPath(tile)}${width < WIDTH ? `.p/${width}` : ""}`;
}

async function rootOfWhole(hashes: Bytes[]): Promise<Bytes> {
  while (hashes.length > 1) {
    const pairs = hashes.filter((_, i) => i % 2 === 0).map((left, i) => hashNode(left, hashes[2 * i + 1]!));
    hashes = await Promise.all(pairs);
  }
  return hashes[0]!;
}

/**
 * Returns a reader of a tree with SIZE leaves. FETCH_TILE gets a path such as "/tile/0/001.p/17" and returns
 * its bytes; each tile is fetched once.
 */
export function tileReader(size: number, fetchTile: (path: string) => Promise<Bytes>): ReadNode {
  const tiles = new Map<string, Promise<Bytes>>();

  return async (level, index) => {
    const row = Math.floor(level / HEIGHT);
    const count = 2 ** (level % HEIGHT); /* hashes of the tile below the node */
    const tile = Math.floor((index * count) / WIDTH);
    const width = Math.min(WIDTH, Math.floor(size / WIDTH ** row) - tile * WIDTH);
    const path = tilePath(row, tile, width);

    if (!tiles.has(path)) tiles.set(path, fetchTile(path));
    const bytes = await tiles.get(path)!;
    if (bytes.length !== width * HASH_SIZE) throw new Error(`${path} has a wrong size`);
    const first = index * count - tile * WIDTH;
    return rootOfWhole(
      Array.from({ length: count }, (_, i) => bytes.slice((first + i) * HASH_SIZE, (first + i + 1) * HASH_SIZE)),
    );
  };
}
