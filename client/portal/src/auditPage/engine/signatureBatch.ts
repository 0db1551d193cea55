// SPDX-License-Identifier: Apache-2.0
/** Signatures packed into one buffer, which the worker transfers to the engine. Each consists of the sizes of its key and
 * its text (32 bits each), the key, the text and the signature. */
import { type Bytes, toBase64 } from "../../bytes";

export const SIGNATURE_SIZE = 64;
const HEADER_SIZE = 8;
const BATCH_SIZE = 64 << 10;

/** The key is a DER SubjectPublicKeyInfo. */
export type Signed = { key: Bytes; text: Bytes; signature: Bytes };

/** Returns a string that is equal only for the same key, text and signature. */
export const identify = ({ key, text, signature }: Signed) => [key, text, signature].map(toBase64).join();

export class BatchWriter {
  private bytes = new Uint8Array(0);
  private size = 0;
  private count = 0;

  /** SEND takes over the batch's buffer. */
  constructor(private readonly send: (batch: Bytes, count: number) => void) {}

  add({ key, text, signature }: Signed) {
    const size = HEADER_SIZE + key.length + text.length + SIGNATURE_SIZE;
    if (this.size + size > this.bytes.length) this.flush();
    if (this.count++ === 0) this.bytes = new Uint8Array(Math.max(size, BATCH_SIZE));
    const header = new DataView(this.bytes.buffer, this.size);
    header.setUint32(0, key.length, true);
    header.setUint32(4, text.length, true);
    this.size += HEADER_SIZE;
    for (const part of [key, text, signature]) {
      this.bytes.set(part, this.size);
      this.size += part.length;
    }
  }

  flush() {
    if (this.count > 0) this.send(this.bytes.subarray(0, this.size), this.count);
    this.size = this.count = 0;
  }
}

export function readBatch(batch: Bytes): Signed[] {
  const view = new DataView(batch.buffer, batch.byteOffset);
  const list = [];
  let offset = 0;
  const take = (size: number) => batch.subarray(offset, (offset += size));
  while (offset < batch.length) {
    const [keySize, textSize] = [view.getUint32(offset, true), view.getUint32(offset + 4, true)];
    offset += HEADER_SIZE;
    list.push({ key: take(keySize), text: take(textSize), signature: take(SIGNATURE_SIZE) });
  }
  return list;
}
