// SPDX-License-Identifier: Apache-2.0
/** Runs the commands of kezek-audit's WebAssembly module in a worker.
 *
 * The C code needs an immediate answer about each signature, but WebCrypto is asynchronous. The worker therefore assumes
 * that a signature is valid unless it is known not to be, and sends each assumption here to be verified. If one was wrong,
 * the command is repeated with that knowledge.
 *
 * Invariant: an outcome is released only if every answer that led to it was true. If the assumptions cannot be settled,
 * the engine stops for good, because the worker may hold a review that depends on them. */
import type { Bytes } from "../../bytes";
import { checkLimits } from "./limits";
import { loadFiles } from "./loadedFile";
import { EngineError, type Files, type Outcome, type Progress, type Reply, type Request } from "./messages";
import { identify, readBatch } from "./signatureBatch";
import { SignatureVerifier } from "./signatures";

export { ENTRY_COUNT_MAX, LEDGER_SIZE_MAX } from "./limits";
export { EngineError, type Files, type Outcome, type Progress };

type Options = { onProgress?(progress: Progress): void };

/** A second round normally settles a command, because verification stops at the first invalid signature. */
const ROUNDS_MAX = 8;
/** A round stops verifying after this many wrong assumptions. The module asks about at most 4096 signatures of staff
 * before it looks at the answers. */
const WRONG_COUNT_MAX = 8192;

let workerUrl: string | undefined;

export class Engine {
  private readonly verifier = new SignatureVerifier();
  private worker?: Promise<Worker>;
  private queue: Promise<unknown> = Promise.resolve();
  /** The reason for which the engine has stopped. */
  private stopped?: EngineError;
  private rejectRound?: (error: EngineError) => void;

  constructor(private readonly files: Files) {}

  /** Runs a command after all earlier ones. Rejects with an EngineError. */
  run(args: string[], options: Options = {}): Promise<Outcome> {
    const outcome = this.queue.then(() => this.settle(args, options));
    this.queue = outcome.catch(() => {});
    return outcome;
  }

  /** Releases the memory, and rejects all current and later commands. */
  close() {
    this.stop(new EngineError("closed"));
  }

  private stop(error: EngineError) {
    this.stopped ??= error;
    this.rejectRound?.(this.stopped);
    this.worker?.then((worker) => worker.terminate()).catch(() => {});
    return this.stopped;
  }

  private async startWorker(onProgress: Options["onProgress"]): Promise<Worker> {
    if (!(crypto.subtle as unknown)) {
      throw new EngineError("old_browser", "WebCrypto is unavailable. Open this page from a file or over HTTPS.");
    }
    await checkLimits(this.files.ledger);
    await checkLimits(this.files.earlier);
    const files = await loadFiles(this.files, (done, total) => {
      if (this.stopped) throw this.stopped;
      onProgress?.({ phase: "reading", done, total });
    });
    try {
      const worker = new Worker((workerUrl ??= URL.createObjectURL(new Blob([WORKER_SOURCE], { type: "text/javascript" }))));
      worker.onerror = ({ message }) => void this.stop(new EngineError("crashed", message));
      worker.onmessageerror = () => this.stop(new EngineError("crashed", "A message from the worker was lost."));
      // The buffers are transferred, so no file is in memory twice.
      worker.postMessage(files, [...files.values()].flatMap(({ chunks }) => chunks.map(({ buffer }) => buffer)));
      return worker;
    } catch (error) {
      throw new EngineError("old_browser", String(error));
    }
  }

  private async settle(args: string[], { onProgress }: Options): Promise<Outcome> {
    if (this.stopped) throw this.stopped;
    const worker = await (this.worker ??= this.startWorker(onProgress));
    const request = { args, invalid: new Set<string>() };
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const outcome = await this.runRound(worker, request, onProgress);
      if (outcome) return outcome;
    }
    throw this.stop(new EngineError("crashed", `Invalid signatures were still being found after ${ROUNDS_MAX} rounds.`));
  }

  /** Runs a command once. If it made wrong assumptions, this adds them to REQUEST.invalid and returns nothing. */
  private runRound(worker: Worker, request: Request, onProgress: Options["onProgress"]) {
    let [done, total, wrongCount, hasEnded] = [0, 0, 0, false];
    let verified: Promise<unknown> = Promise.resolve();

    const verify = async (batch: Bytes) => {
      if (this.stopped || wrongCount >= WRONG_COUNT_MAX) return;
      if (hasEnded) onProgress?.({ phase: "signatures", done, total });
      const list = readBatch(batch);
      const answers = await Promise.all(list.map((signed) => this.verifier.isValid(signed)));
      const wrong = list.filter((_, i) => !answers[i]);
      for (const signed of wrong) request.invalid.add(identify(signed));
      wrongCount += wrong.length;
      done += list.length;
    };

    return new Promise<Outcome | undefined>((resolve, reject) => {
      if (this.stopped) throw this.stopped;
      this.rejectRound = reject;
      worker.onmessage = async ({ data: reply }: MessageEvent<Reply>) => {
        if (reply.type === "progress") {
          onProgress?.(reply.progress);
        } else if (reply.type === "assumed") {
          total += reply.count;
          verified = verified
            .then(() => verify(reply.batch))
            .catch((error) => this.stop(error instanceof EngineError ? error : new EngineError("crashed", String(error))));
        } else {
          hasEnded = true;
          await verified;
          if (wrongCount > 0) resolve(undefined);
          else if (reply.type === "failure") reject(new EngineError(reply.reason, reply.message));
          else resolve(reply.outcome);
        }
      };
      worker.postMessage(request);
    });
  }
}
