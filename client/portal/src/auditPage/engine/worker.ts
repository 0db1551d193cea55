// SPDX-License-Identifier: Apache-2.0
/** The worker that runs the module, so that the page stays responsive. It gets one request at a time. */
import { Instance } from "./instance";
import { isOutOfMemory, type LoadedFiles } from "./loadedFile";
import { EngineError, type Outcome, type Reply, type Request } from "./messages";
import { BatchWriter, identify } from "./signatureBatch";

/** The instance of `review` keeps its outcome for these commands. All others share a second instance, which keeps the
 * ledger open. */
const OF_REVIEW = ["review", "statement", "findings", "tables"];
const PROGRESS_PERIOD_MS = 100;

let module: WebAssembly.Module | undefined;
let files: LoadedFiles;
const instances = new Map<string, Instance>();
let nextReportMs = 0;

const reply = (message: Reply, ...transfer: Transferable[]) => postMessage(message, { transfer });

function progress(done: number, total: number) {
  const timeMs = performance.now();
  if (timeMs < nextReportMs) return;
  nextReportMs = timeMs + PROGRESS_PERIOD_MS;
  reply({ type: "progress", progress: { phase: "replaying", done, total } });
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

async function run({ args, invalid }: Request): Promise<Outcome> {
  // The earlier review may rest on a wrong assumption, so it is dropped before anything can fail.
  if (args[0] === "review") instances.delete("review");
  module ??= await compile();
  const name = OF_REVIEW.includes(args[0]) ? "review" : "other";
  const instance = instances.get(name) ?? new Instance(module);
  instances.delete(name); // An instance that fails is not kept.

  const assumed = new BatchWriter((batch, count) => reply({ type: "assumed", batch, count }, batch.buffer));
  try {
    const outcome = instance.run(args, {
      files,
      progress,
      verify(signed) {
        if (invalid.size > 0 && invalid.has(identify(signed))) return false;
        assumed.add(signed);
        return true;
      },
    });
    instances.set(name, instance);
    return outcome;
  } finally {
    assumed.flush();
  }
}

onmessage = async ({ data }: MessageEvent<LoadedFiles | Request>) => {
  if (data instanceof Map) return void (files = data);
  nextReportMs = 0;
  try {
    reply({ type: "outcome", outcome: await run(data) });
  } catch (error) {
    if (error instanceof EngineError) reply({ type: "failure", reason: error.reason, message: error.message });
    else reply({ type: "failure", reason: isOutOfMemory(error) ? "out_of_memory" : "crashed", message: String(error) });
  }
};
