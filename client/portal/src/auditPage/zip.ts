// SPDX-License-Identifier: Apache-2.0
/** Packs files into a ZIP archive. It reads them in slices, so that the page stays responsive. */
import { Zip, ZipDeflate } from "fflate";

import type { Bytes } from "../bytes";

const SLICE_SIZE = 1 << 20;

export async function zip(files: Map<string, Blob>): Promise<Blob> {
  const parts: Bytes[] = [];
  const archive = new Zip((error, part) => {
    if (error) throw error;
    parts.push(part as Bytes);
  });
  for (const [name, file] of files) {
    const member = new ZipDeflate(name, { level: 1 });
    archive.add(member);
    for (let offset = 0; offset < file.size; offset += SLICE_SIZE) {
      member.push(new Uint8Array(await file.slice(offset, offset + SLICE_SIZE).arrayBuffer()));
    }
    member.push(new Uint8Array(), true);
  }
  archive.end();
  return new Blob(parts, { type: "application/zip" });
}
