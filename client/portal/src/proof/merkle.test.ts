// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { areEqual, join, type Bytes } from "../bytes";
import { grewOutOf, growthProof, hashLeaf, rootOfLeaf } from "./merkle";
import { tileReader } from "./tiles";
import { numberLeaf, pathOf, rootOf } from "../../../../tests/client/portal/support/tree";

const leaves = (count: number) => Array.from({ length: count }, (_, i) => numberLeaf(i));

function changed(hash: Bytes): Bytes {
  return Uint8Array.from(hash, (byte, i) => (i === 7 ? byte ^ 1 : byte));
}

test("each leaf of each small tree is proven, and nowhere else", async () => {
  for (let size = 1; size <= 20; size++) {
    const tree = leaves(size);
    const root = await rootOf(tree);
    for (let index = 0; index < size; index++) {
      const leaf = await hashLeaf(tree[index]!);
      const proof = await pathOf(index, tree);
      const gives = async (...[i, n, p]: [number, number, Bytes[]]) => {
        const found = await rootOfLeaf(leaf, i, n, p);
        return found !== null && areEqual(found, root);
      };
      assert.ok(await gives(index, size, proof));
      assert.ok(!(await gives(index, size, [...proof, root])));
      assert.ok(!(await gives(size, size, proof)));
      if (size > 1) assert.ok(!(await gives((index + 1) % size, size, proof)));
      if (proof.length > 0) {
        assert.ok(!(await gives(index, size, proof.slice(1))));
        assert.ok(!(await gives(index, size, [changed(proof[0]!), ...proof.slice(1)])));
      }
    }
  }
});

/** The tiles of a tree, made from its definition. */
function tilesOf(tree: Bytes[]): (path: string) => Promise<Bytes> {
  return async (path) => {
    const [, row = "", number = "", width = "256"] =
      /^\/tile\/(\d)\/(\d{3})(?:\.p\/(\d+))?$/.exec(path) ?? assert.fail(path);
    const count = 256 ** Number(row);
    return join(
      ...(await Promise.all(
        Array.from({ length: Number(width) }, (_, i) => {
          const first = (Number(number) * 256 + i) * count;
          return rootOf(tree.slice(first, first + count));
        }),
      )),
    );
  };
}

test("each small tree grew out of each smaller one", async () => {
  const roots = await Promise.all(Array.from({ length: 21 }, (_, size) => rootOf(leaves(size))));
  for (let size = 1; size <= 20; size++) {
    const read = tileReader(size, tilesOf(leaves(size)));
    for (let old = 1; old <= size; old++) {
      const proof = await growthProof(old, size, read);
      assert.ok(await grewOutOf(old, roots[old]!, size, roots[size]!, proof), `${old} ${size}`);
      assert.ok(!(await grewOutOf(old, changed(roots[old]!), size, roots[size]!, proof)));
      assert.ok(!(await grewOutOf(old, roots[old]!, size, changed(roots[size]!), proof)));
      if (proof.length > 0) assert.ok(!(await grewOutOf(old, roots[old]!, size, roots[size]!, proof.slice(1))));
    }
  }
});

test("a large tree is read from few tiles", async () => {
  const [tree, asked] = [leaves(1000), new Set<string>()];
  const tiles = tilesOf(tree);
  const read = tileReader(tree.length, (path) => {
    asked.add(path);
    return tiles(path);
  });
  const proof = await growthProof(700, tree.length, read);

  assert.ok(await grewOutOf(700, await rootOf(tree.slice(0, 700)), tree.length, await rootOf(tree), proof));
  assert.deepEqual([...asked].sort(), ["/tile/0/002", "/tile/0/003.p/232", "/tile/1/000.p/3"]);
});
