// SPDX-License-Identifier: Apache-2.0
/** Writes a ledger file without stored results. log/ledger_file/format.h specifies the format. */
import { type Bytes, fromText, join, sha256 } from "../bytes";
import { DownloadFailure } from "./failure";

const VERSION = 1;
const HEADER_SIZE = 32;
/** This many bytes at a time become a blob, which the browser can move from memory to its disk. */
const PART_SIZE = 4 << 20;

export class LedgerFileWriter {
  private readonly parts: Blob[] = [];
  private pending: Bytes[] = [];
  private pendingSize = 0;
  private checksum: Bytes = new Uint8Array();

  async writeHeader(note: Bytes, entryCount: number): Promise<void> {
    const header = join(new Uint8Array(HEADER_SIZE), note);
    const view = new DataView(header.buffer);
    header.set(fromText("KEZEKLGR"));
    view.setUint32(8, VERSION, true);
    view.setUint32(12, note.length, true);
    view.setBigUint64(16, BigInt(entryCount), true);
    await this.append(header);
  }

  async writeBundle(bundle: Bytes): Promise<void> {
    const block = join(new Uint8Array(4), bundle);
    new DataView(block.buffer).setUint32(0, bundle.length, true);
    await this.append(block);
  }

  async finish(): Promise<Blob> {
    await this.flush();
    return new Blob(this.parts, { type: "application/octet-stream" });
  }

  private async append(bytes: Bytes): Promise<void> {
    this.checksum = await sha256(join(this.checksum, bytes));
    this.pending.push(bytes, this.checksum);
    this.pendingSize += bytes.length;
    if (this.pendingSize >= PART_SIZE) await this.flush();
  }

  private async flush(): Promise<void> {
    try {
      const part = new Blob(this.pending);
      await part.slice(-1).arrayBuffer(); // A blob that the browser could not store fails only when it is read.
      this.parts.push(part);
    } catch {
      throw new DownloadFailure("no_space");
    }
    this.pending = [];
    this.pendingSize = 0;
  }
}
