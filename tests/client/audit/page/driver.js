// SPDX-License-Identifier: Apache-2.0
/* Replaces the audit page's user interface with functions that driver.py calls. */
import { Engine, EngineError } from "../../../../client/portal/src/auditPage/engine/engine";
import { SignatureVerifier } from "../../../../client/portal/src/auditPage/engine/signatures";
import { fromHex, sha256, toHex } from "../../../../client/portal/src/bytes";

const inputs = ["ledger", "earlier", "cluster", "note", "proof"].map((id) => Object.assign(document.createElement("input"), { id, type: "file" }));
document.body.append(...inputs);

window.driver = {
  /** Starts a new engine with the files in the inputs. */
  open() {
    this.engine?.close();
    this.engine = new Engine(Object.fromEntries(inputs.map(({ id, files }) => [id, files[0]])));
    for (const input of inputs) input.value = "";
  },

  async run(args) {
    try {
      const { exitCode, stdout, stderr, files } = await this.engine.run(args);
      const out = new TextDecoder("utf-8", { ignoreBOM: true }).decode(await stdout.arrayBuffer());
      const hashes = {};
      for (const [name, file] of files) hashes[name] = toHex(await sha256(new Uint8Array(await file.arrayBuffer())));
      return { code: exitCode, out, error: stderr, files: hashes };
    } catch (error) {
      if (!(error instanceof EngineError)) throw error;
      return { reason: error.reason, error: error.message };
    }
  },

  /** Each case is a key, a text and a signature, in hexadecimal. */
  areValid(cases) {
    const verifier = new SignatureVerifier();
    const decoded = cases.map((parts) => parts.map(fromHex));
    return Promise.all(decoded.map(([key, text, signature]) => verifier.isValid({ key, text, signature })));
  },

  /** Requests ADDRESS from the page and from a worker. The test's server never responds, hence the timeout. */
  async connect(address) {
    const request = (url) => fetch(url, { mode: "no-cors", signal: AbortSignal.timeout(5000) }).catch(() => {});
    const script = `(${request})("${address}").then(() => postMessage(0))`;
    const worker = new Worker(URL.createObjectURL(new Blob([script], { type: "text/javascript" })));
    await Promise.all([request(address), new Promise((resolve) => (worker.onmessage = resolve))]);
  },
};
