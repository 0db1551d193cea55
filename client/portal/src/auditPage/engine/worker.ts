// SPDX-License-Identifier: Apache-2.0
/** The worker that runs the module, so that the page stays responsive. It gets one request at a time. */
import { Instance } from "./instance";
import { isOutOfMemory, LoadedFile } from "./loadedFile";
import { EngineError, type Files, type Outcome, type Progress, type Reply, type Request } from "./messages";
import { BatchWriter, identify } from "./signatureBatch";

/** These commands print what `review` has left in its instance. Every other command gets a new instance. */
const AFTER_REVIEW = ["statement", "findings"];
/** Every file except a ledger is cut here, which is far more than the module reads of it. */
const TEXT_SIZE_MAX = 4 << 20;
const PROGRESS_PERIOD_MS = 100;

let module: WebAssembly.Module | undefined;
let loaded: Map<string, LoadedFile> | undefined;
let reviewed: Instance | undefined;
let lastProgress = { phase: "", timeMs: 0 };

const reply = (message: Reply, ...transfer: Transferable[]) => postMessage(message, { transfer });

function report(phase: Progress["phase"], done: number, total: number) {
  const timeMs = performance.now();
  if (phase === lastProgress.phase && timeMs < lastProgress.timeMs + PROGRESS_PERIOD_MS) return;
  lastProgress = { phase, timeMs };
  reply({ type: "progress", progress: { phase, done, total } });
}

async function compile() {
  const text = atob(MODULE_BASE64);
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  try {
    return await WebAssembly.compile(bytes);
  } catch (error) {
    throw isOutOfMemory(error) ? error : new EngineError("old_browser", String(error));
  }
}

async function load({ ledger, earlier, ...texts }: Files) {
  const files = new Map<string, LoadedFile>();
  for (const [name, blob] of Object.entries(texts)) {
    if (blob) files.set(name, await LoadedFile.load(blob.slice(0, TEXT_SIZE_MAX)));
  }
  for (const [name, blob] of Object.entries({ ledger, earlier })) {
    if (blob) files.set(name, await LoadedFile.load(blob, (done) => report("reading", done, blob.size)));
  }
  return files;
}

async function run({ args, files, extraFiles, invalid }: Request): Promise<Outcome> {
  // The earlier review may rest on a wrong assumption, so it is dropped before anything can fail.
  if (args[0] === "review") reviewed = undefined;
  module ??= await compile();
  loaded ??= await load(files);
  const reachable = new Map([...loaded, ...(await load(extraFiles))]);
  const followsReview = AFTER_REVIEW.includes(args[0]);
  const isKept = followsReview || args[0] === "review";
  const instance = (followsReview && reviewed) || new Instance(module);
  if (isKept) reviewed = undefined; // An instance that fails is not kept.

  const assumed = new BatchWriter((batch, count) => reply({ type: "assumed", batch, count }, batch.buffer));
  try {
    const outcome = await instance.run(args, {
      files: reachable,
      progress: (done, total) => report("replaying", done, total),
      verify(signed) {
        if (invalid.size > 0 && invalid.has(identify(signed))) return false;
        assumed.add(signed);
        return true;
      },
    });
    if (isKept) reviewed = instance;
    return outcome;
  } finally {
    assumed.flush();
  }
}

onmessage = async ({ data }: MessageEvent<Request>) => {
  lastProgress.phase = "";
  try {
    reply({ type: "outcome", outcome: await run(data) });
  } catch (error) {
    if (error instanceof EngineError) reply({ type: "failure", reason: error.reason, message: error.message });
    else reply({ type: "failure", reason: isOutOfMemory(error) ? "out_of_memory" : "crashed", message: String(error) });
  }
};
