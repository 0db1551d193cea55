// SPDX-License-Identifier: Apache-2.0
/** The part of WASI preview 1 that the module uses: a directory of read-only files and of new ones that can only be
 * written, two output streams and a clock. */
import { type Bytes, join } from "../../bytes";
import { type LoadedFile, readFile } from "./loadedFile";

const [STDOUT, STDERR, DIRECTORY] = [1, 2, 3];
const [SUCCESS, EBADF, EINVAL, ENOENT, EROFS] = [0, 8, 28, 44, 69];
const [TYPE_DIRECTORY, TYPE_FILE] = [3, 4];
const SEEK_CUR = 1;
const OFLAGS_CREAT = 1;
const OUTPUT_CHUNK_SIZE = 1 << 20;

/** Collects a stream in chunks, because the C library writes about a kilobyte at a time. */
class Output {
  private parts: Bytes[] = [];
  private size = OUTPUT_CHUNK_SIZE; // The number of bytes used in the last part.

  write(bytes: Uint8Array): number {
    for (let done = 0; done < bytes.length; ) {
      if (this.size === OUTPUT_CHUNK_SIZE) {
        this.parts.push(new Uint8Array(OUTPUT_CHUNK_SIZE));
        this.size = 0;
      }
      const part = bytes.subarray(done, done + OUTPUT_CHUNK_SIZE - this.size);
      this.parts[this.parts.length - 1].set(part, this.size);
      this.size += part.length;
      done += part.length;
    }
    return bytes.length;
  }

  /** Returns and forgets what was written. */
  take(): Bytes[] {
    const parts = this.parts.map((part, i) => (i + 1 < this.parts.length ? part : part.subarray(0, this.size)));
    this.parts = [];
    this.size = OUTPUT_CHUNK_SIZE;
    return parts;
  }

  /** Uses no Blob, which a worker cannot always read. */
  takeText(): string {
    return new TextDecoder().decode(join(...this.take()));
  }
}

export class Wasi {
  memory!: WebAssembly.Memory;
  files = new Map<string, LoadedFile>();
  readonly stdout = new Output();
  readonly stderr = new Output();
  private readonly opened = new Map<number, { file: LoadedFile; offset: number }>();
  private readonly outputs = new Map([[STDOUT, this.stdout], [STDERR, this.stderr]]);
  private readonly created = new Map<string, Output>();
  private nextDescriptor = DIRECTORY + 1;

  /** Returns and forgets the files that were created. */
  takeFiles(): Map<string, Blob> {
    const files = new Map([...this.created].map(([name, output]) => [name, new Blob(output.take())]));
    this.created.clear();
    return files;
  }

  /** Returns a view that is valid until the memory grows. Addresses above 2 GiB arrive as negative numbers. */
  bytes(address: number, size: number): Bytes {
    return new Uint8Array(this.memory.buffer, address >>> 0, size >>> 0);
  }

  private view(address: number): DataView {
    return new DataView(this.memory.buffer, address >>> 0);
  }

  /** Calls MOVE for each of COUNT buffers, with the sum of its earlier results. Stores and returns the total. */
  private transfer(vectors: number, count: number, out: number, move: (buffer: Bytes, done: number) => number) {
    const view = this.view(vectors);
    let done = 0;
    for (let i = 0; i < count; i++) {
      done += move(this.bytes(view.getUint32(8 * i, true), view.getUint32(8 * i + 4, true)), done);
    }
    this.view(out).setUint32(0, done, true);
    return done;
  }

  readonly imports = {
    clock_time_get: (_clock: number, _precision: bigint, out: number) => {
      this.view(out).setBigUint64(0, BigInt(Date.now()) * 1_000_000n, true);
      return SUCCESS;
    },
    fd_close: (descriptor: number) => (this.opened.delete(descriptor) || this.outputs.delete(descriptor) ? SUCCESS : EBADF),
    fd_fdstat_get: (descriptor: number, out: number) => {
      // No flags are set, and all rights are.
      this.bytes(out, 24).fill(0).fill(0xff, 8)[0] = descriptor === DIRECTORY ? TYPE_DIRECTORY : TYPE_FILE;
      return SUCCESS;
    },
    fd_fdstat_set_flags: () => SUCCESS,
    fd_filestat_get: (descriptor: number, out: number) => {
      const open = this.opened.get(descriptor);
      if (!open) return EBADF;
      this.bytes(out, 64).fill(0)[16] = TYPE_FILE;
      this.view(out).setBigUint64(32, BigInt(open.file.size), true);
      return SUCCESS;
    },
    fd_filestat_set_size: () => EROFS,
    fd_pread: (descriptor: number, vectors: number, count: number, offset: bigint, out: number) => {
      const open = this.opened.get(descriptor);
      if (!open) return EBADF;
      this.transfer(vectors, count, out, (buffer, done) => readFile(open.file, Number(offset) + done, buffer));
      return SUCCESS;
    },
    fd_prestat_dir_name: (_descriptor: number, out: number) => {
      this.bytes(out, 1)[0] = "/".charCodeAt(0);
      return SUCCESS;
    },
    fd_prestat_get: (descriptor: number, out: number) => {
      if (descriptor !== DIRECTORY) return EBADF;
      this.bytes(out, 8).fill(0)[4] = "/".length;
      return SUCCESS;
    },
    fd_pwrite: () => EROFS,
    fd_read: (descriptor: number, vectors: number, count: number, out: number) => {
      const open = this.opened.get(descriptor);
      if (!open) return EBADF;
      open.offset += this.transfer(vectors, count, out, (buffer, done) => readFile(open.file, open.offset + done, buffer));
      return SUCCESS;
    },
    fd_seek: (descriptor: number, distance: bigint, whence: number, out: number) => {
      const open = this.opened.get(descriptor);
      if (!open) return EBADF;
      const offset = [0, open.offset, open.file.size][whence] + Number(distance);
      if (offset < 0) return EINVAL;
      open.offset = offset;
      this.view(out).setBigUint64(0, BigInt(offset), true);
      return SUCCESS;
    },
    fd_tell: (descriptor: number, out: number): number => this.imports.fd_seek(descriptor, 0n, SEEK_CUR, out),
    fd_write: (descriptor: number, vectors: number, count: number, out: number) => {
      const output = this.outputs.get(descriptor);
      if (!output) return EBADF;
      this.transfer(vectors, count, out, (buffer) => output.write(buffer));
      return SUCCESS;
    },
    path_open: (...[, , path, size, creationFlags, , , , out]: number[]) => {
      const name = new TextDecoder().decode(this.bytes(path, size));
      const file = this.files.get(name);
      if (file) {
        if (creationFlags !== 0) return EROFS;
        this.opened.set(this.nextDescriptor, { file, offset: 0 });
      } else {
        if (!(creationFlags & OFLAGS_CREAT)) return ENOENT;
        const output = new Output();
        this.created.set(name, output);
        this.outputs.set(this.nextDescriptor, output);
      }
      this.view(out).setUint32(0, this.nextDescriptor++, true);
      return SUCCESS;
    },
    proc_exit: (code: number) => {
      throw new Error(`The C library exited with code ${code}.`);
    },
    random_get: (out: number, size: number) => {
      crypto.getRandomValues(this.bytes(out, size));
      return SUCCESS;
    },
  };
}
