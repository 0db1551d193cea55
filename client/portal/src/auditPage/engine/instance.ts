// SPDX-License-Identifier: Apache-2.0
/** One instance of the WebAssembly module, with the imports of client/audit/page/platform/host.h. */
import { fromText } from "../../bytes";
import type { LoadedFiles } from "./loadedFile";
import { EngineError, type Outcome } from "./messages";
import { SIGNATURE_SIZE, type Signed } from "./signatureBatch";
import { Wasi } from "./wasi";

/** What one command can reach. */
export type Host = {
  files: LoadedFiles;
  progress(done: number, total: number): void;
  /** SIGNED is valid only during the call. */
  verify(signed: Signed): boolean;
};

type Exports = {
  memory: WebAssembly.Memory;
  _initialize(): void;
  malloc(size: number): number;
  kz_page_run(count: number, args: number): number;
};

export class Instance {
  private readonly wasi = new Wasi();
  private readonly exports: Exports;
  private host!: Host;

  constructor(module: WebAssembly.Module) {
    const { wasi } = this;
    const host = {
      progress: (done: number, total: number) => this.host.progress(done, total),
      verify: (key: number, keySize: number, text: number, textSize: number, signature: number) =>
        this.host.verify({
          key: wasi.bytes(key, keySize),
          text: wasi.bytes(text, textSize),
          signature: wasi.bytes(signature, SIGNATURE_SIZE),
        }),
      out_of_memory: () => {
        throw new EngineError("out_of_memory", `The memory cannot grow beyond ${wasi.memory.buffer.byteLength} bytes.`);
      },
    };
    this.exports = new WebAssembly.Instance(module, { host, wasi_snapshot_preview1: wasi.imports }).exports as Exports;
    wasi.memory = this.exports.memory;
    this.exports._initialize();
  }

  /** The copy is never freed, because a command may keep its arguments for later commands. */
  private copyIn(bytes: Uint8Array): number {
    const address = this.exports.malloc(bytes.length);
    this.wasi.bytes(address, bytes.length).set(bytes);
    return address;
  }

  /** Runs a command. If this throws, the instance must not be used again. */
  run(args: string[], host: Host): Outcome {
    const { wasi, exports } = this;
    this.host = host;
    wasi.files = host.files;
    try {
      const addresses = Uint32Array.of(...args.map((text) => this.copyIn(fromText(`${text}\0`))), 0);
      const exitCode = exports.kz_page_run(args.length, this.copyIn(new Uint8Array(addresses.buffer)));
      return { exitCode, stdout: new Blob(wasi.stdout.take()), stderr: wasi.stderr.takeText(), files: wasi.takeFiles() };
    } catch (error) {
      if (!(error instanceof WebAssembly.RuntimeError)) throw error;
      throw new EngineError("crashed", `${wasi.stderr.takeText()}${error}`);
    }
  }
}
