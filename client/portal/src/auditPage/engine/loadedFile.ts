// SPDX-License-Identifier: Apache-2.0
/** A file's content in memory. It is read only once, so that every command sees the bytes that were verified, even if
 * the file changes on disk. It stays outside the module, whose address space is needed for the state. */
import { EngineError } from "./messages";

const CHUNK_SIZE = 8 << 20;

export class LoadedFile {
  private constructor(
    private readonly chunks: Uint8Array[],
    readonly size: number,
  ) {}

  static async load(blob: Blob, onProgress?: (done: number) => void): Promise<LoadedFile> {
    const chunks = [];
    for (let offset = 0; offset < blob.size; offset += CHUNK_SIZE) {
      onProgress?.(offset);
      chunks.push(await readBlob(blob.slice(offset, offset + CHUNK_SIZE)));
    }
    return new LoadedFile(chunks, blob.size);
  }

  /** Fills TARGET from OFFSET on, as far as the file goes. Returns the number of bytes. */
  read(offset: number, target: Uint8Array): number {
    const size = Math.max(0, Math.min(target.length, this.size - offset));
    for (let done = 0; done < size; ) {
      const start = (offset + done) % CHUNK_SIZE;
      const part = this.chunks[Math.floor((offset + done) / CHUNK_SIZE)].subarray(start, start + size - done);
      target.set(part, done);
      done += part.length;
    }
    return size;
  }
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
