// SPDX-License-Identifier: Apache-2.0
/** A file's content in memory. It is read only once, so that every command sees the bytes that were verified, even if
 * the file changes on disk. It stays outside the module, whose address space is needed for the state. */
import type { Bytes } from "../../bytes";
import { EngineError, type Files } from "./messages";

const CHUNK_SIZE = 8 << 20;
/** Every file except a ledger is cut here, which is far more than the module reads of it. */
const TEXT_SIZE_MAX = 4 << 20;

export type LoadedFile = { chunks: Bytes[]; size: number };
export type LoadedFiles = Map<string, LoadedFile>;

/** The page calls this, because in WebKit the worker of a page from disk cannot read any Blob. */
export async function loadFiles(files: Files, onProgress: (done: number, total: number) => void): Promise<LoadedFiles> {
  const loaded: LoadedFiles = new Map();
  for (const [name, file] of Object.entries(files)) {
    if (!file) continue;
    const isLedger = name === "ledger" || name === "earlier";
    const size = isLedger ? file.size : Math.min(file.size, TEXT_SIZE_MAX);
    const chunks = [];
    for (let offset = 0; offset < size; offset += CHUNK_SIZE) {
      if (isLedger) onProgress(offset, size);
      chunks.push(await readBlob(file.slice(offset, Math.min(offset + CHUNK_SIZE, size))));
    }
    loaded.set(name, { chunks, size });
  }
  return loaded;
}

/** Fills TARGET from OFFSET on, as far as FILE goes. Returns the number of bytes. */
export function readFile(file: LoadedFile, offset: number, target: Uint8Array): number {
  const size = Math.max(0, Math.min(target.length, file.size - offset));
  for (let done = 0; done < size; ) {
    const start = (offset + done) % CHUNK_SIZE;
    const part = file.chunks[Math.floor((offset + done) / CHUNK_SIZE)].subarray(start, start + size - done);
    target.set(part, done);
    done += part.length;
  }
  return size;
}

export async function readBlob(blob: Blob) {
  const buffer = await blob.arrayBuffer().catch((error: unknown) => {
    throw new EngineError(isOutOfMemory(error) ? "out_of_memory" : "unreadable", String(error));
  });
  if (buffer.byteLength !== blob.size) throw new EngineError("unreadable", "The file changed while it was being read.");
  return new Uint8Array(buffer);
}

/** Browsers have no common type for this error. */
export const isOutOfMemory = (error: unknown) => /out.of.memory|allocation failed|not allocate/i.test(String(error));
