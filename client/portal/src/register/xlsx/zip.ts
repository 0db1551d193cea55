// SPDX-License-Identifier: Apache-2.0
/** Unpacks the parts of a ZIP archive (PKWARE's APPNOTE, section 4.3) within a limit. fflate's own `unzipSync` neither stops at the
 * size that a part declares nor verifies its checksum, so only its decompressor is used. */
import { Inflate } from "fflate";

import { Refusal } from "../refusal";

/** The total for the parts that are read. 400,000 rows of ten columns take about 170 MB. */
const UNPACKED_SIZE_MAX = 256 * 1024 * 1024;
/** Real worksheets shrink by a factor of 5 to 50. A large part that shrinks far more is refused without being unpacked. */
const RATIO_MAX = 200;
const SMALL_PART_SIZE = 4 * 1024 * 1024;
/** Deflate expands by a factor of 1,032 at most, so one step yields at most 33 MB. */
const STEP_SIZE = 32 * 1024;

const END_SIGNATURE = 0x06054b50;
const END64_LOCATOR_SIGNATURE = 0x07064b50;
const ENTRY_SIGNATURE = 0x02014b50;
/** The value of a 32-bit field whose real value is in the ZIP64 extra field. */
const IN_ZIP64 = 0xffffffff;
const STORED = 0;

interface Entry {
  method: number;
  checksum: number;
  size: number;
  packedSize: number;
  offset: number;
}

const CRC_TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  return crc;
});

function crc32(bytes: Uint8Array): number {
  let crc = -1;
  for (let i = 0; i < bytes.length; i++) crc = CRC_TABLE[(crc ^ bytes[i]) & 0xff] ^ (crc >>> 8);
  return ~crc >>> 0;
}

/** Throws as soon as the output exceeds SIZE. */
function inflate(packed: Uint8Array, size: number): Uint8Array {
  const bytes = new Uint8Array(size);
  let filled = 0;
  const stream = new Inflate((chunk) => {
    bytes.set(chunk, filled);
    filled += chunk.length;
  });
  for (let at = 0; at < packed.length; at += STEP_SIZE) stream.push(packed.subarray(at, at + STEP_SIZE), at + STEP_SIZE >= packed.length);
  return bytes;
}

/** The names of parts are case-insensitive, and some programs write them with backslashes. */
const keyOf = (name: string): string => name.replace(/\\/g, "/").replace(/^\//, "").toLowerCase();

/** Every method throws if the archive is damaged. */
export class Zip {
  private readonly entries = new Map<string, Entry>();
  private readonly view: DataView;
  private unpackedSize = 0;

  constructor(private readonly bytes: Uint8Array) {
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    let end = bytes.length - 22;
    while (this.u32(end) !== END_SIGNATURE) end--;
    let at = this.u32(end - 20) === END64_LOCATOR_SIGNATURE ? this.u64(this.u64(end - 12) + 48) : this.u32(end + 16);
    while (this.u32(at) === ENTRY_SIGNATURE) at = this.readEntry(at);
  }

  has(name: string): boolean {
    return this.entries.has(keyOf(name));
  }

  /** Throws a Refusal if the part is missing or damaged, or if the parts that were read exceed the limit. */
  read(name: string): Uint8Array {
    const entry = this.entries.get(keyOf(name));
    if (!entry) throw new Refusal("other");
    const { method, checksum, size, packedSize, offset } = entry;
    this.unpackedSize += size;
    if (this.unpackedSize > UNPACKED_SIZE_MAX || size > Math.max(SMALL_PART_SIZE, packedSize * RATIO_MAX)) throw new Refusal("long");
    const start = offset + 30 + this.u16(offset + 26) + this.u16(offset + 28);
    const packed = this.bytes.subarray(start, start + packedSize);
    const bytes = method === STORED ? packed : inflate(packed, size);
    if (bytes.length !== size || crc32(bytes) !== checksum) throw new Refusal("other");
    return bytes;
  }

  /** Reads the entry of the central directory at AT, and returns the offset of the next one. */
  private readEntry(at: number): number {
    const nameEnd = at + 46 + this.u16(at + 28);
    const extraEnd = nameEnd + this.u16(at + 30);
    let zip64 = nameEnd;
    while (zip64 < extraEnd && this.u16(zip64) !== 1) zip64 += 4 + this.u16(zip64 + 2);
    let wideCount = 0;
    const [size, packedSize, offset] = [24, 20, 42].map((field) =>
      this.u32(at + field) === IN_ZIP64 ? this.u64(zip64 + 4 + 8 * wideCount++) : this.u32(at + field),
    );
    const name = new TextDecoder().decode(this.bytes.subarray(at + 46, nameEnd));
    this.entries.set(keyOf(name), { method: this.u16(at + 10), checksum: this.u32(at + 16), size, packedSize, offset });
    return extraEnd + this.u16(at + 32);
  }

  private u16(at: number): number {
    return this.view.getUint16(at, true);
  }

  private u32(at: number): number {
    return this.view.getUint32(at, true);
  }

  private u64(at: number): number {
    return this.u32(at) + this.u32(at + 4) * 2 ** 32;
  }
}
